package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests every large reply at the highest concurrency, on a node with the default heap and a million
 * leases. Prints the outcomes, and the most heap that was in use after a garbage collection.
 */
final class LookupLoadLong {
  private static final int RELAYS = 100;
  private static final int CALLS = 96;
  private static final Duration ALONE = Duration.ofSeconds(15);
  private static final Duration TOGETHER = Duration.ofSeconds(60);
  private static final int STALLED_ROUNDS = 2;
  private static final Pattern HEAP_AFTER = Pattern.compile("M->(\\d+)M");

  @TempDir private static Path directory = Path.of("");
  @AutoClose private static LookupLoad load;
  private static int gcLogPosition;

  @BeforeAll
  static void startAndFeed() throws Exception {
    String options = "-Xlog:gc:file=" + directory.resolve("gc.log");
    load = new LookupLoad(directory, Map.of("BINDERY_JAVA_OPTS", options));
    load.feed(RELAYS);
    // Also counts the bindings, so that the relay lists of the tests reach their full size.
    report("first count", load.run(callsNamed("/lookup/relays", 1), Duration.ofMinutes(10)));
  }

  @AfterAll
  static void checkLog() {
    assertThat(
            load.node()
                .log()
                .lines()
                .filter(line -> line.matches(".*(MemoryError|(lookup|answer|watch)_failed).*")))
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("bindery.deploy.lookup.LargeCall#all")
  void eachCall_alone_costsARouterNoAnswer(LargeCall call) throws Exception {
    report(call.name(), load.run(Collections.nCopies(CALLS, call), ALONE));
  }

  @Test
  void allCalls_together_costARouterNoAnswer() throws Exception {
    report("together", load.run(eachCall(12), TOGETHER));
  }

  @Test
  void allCalls_besideStalledReaders_costARouterNoAnswer() throws Exception {
    AutoCloseable stalled = load.stall(eachCall(12));
    try (stalled) {
      for (int round = 0; round < STALLED_ROUNDS; round++) {
        report("beside stalled readers", load.run(eachCall(4), TOGETHER));
      }
    }
  }

  @Test
  void unreadGrpcResponses_reachTheirLimit_andAreDropped() throws Exception {
    List<LargeCall> one = callsNamed("GetLeaseHistory", 1);
    ConditionFactory wait =
        await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(5));
    wait.until(() -> load.run(one, TOGETHER).complete() == 1);
    AutoCloseable stalled = load.stall(callsNamed("GetLeaseHistory", 40));
    try (stalled) {
      wait.until(() -> !load.run(one, TOGETHER).busy().isEmpty());
      wait.until(() -> load.run(one, TOGETHER).complete() == 1);
    }
  }

  private static List<LargeCall> callsNamed(String part, int times) {
    return eachCall(times).stream().filter(call -> call.name().contains(part)).toList();
  }

  private static List<LargeCall> eachCall(int times) {
    return Collections.nCopies(times, LargeCall.all()).stream().flatMap(List::stream).toList();
  }

  private static void report(String phase, LookupLoad.Outcome outcome) throws IOException {
    String log = Files.readString(directory.resolve("gc.log"));
    int heap =
        HEAP_AFTER
            .matcher(log.substring(gcLogPosition))
            .results()
            .mapToInt(match -> Integer.parseInt(match.group(1)))
            .max()
            .orElse(0);
    gcLogPosition = log.length();
    System.out.println(phase + ": " + outcome + ", heap " + heap + " MiB");
  }
}
