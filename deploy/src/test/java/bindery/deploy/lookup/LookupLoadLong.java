package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests every large reply at the highest concurrency, on a node with the default heap and a million
 * leases. Prints the outcomes, and the most heap that was in use after a garbage collection.
 */
final class LookupLoadLong {
  private static final int RELAYS = 100;
  private static final int CALLS = 96;
  private static final Duration ALONE = Duration.ofSeconds(15);
  private static final Duration TOGETHER = Duration.ofSeconds(60);
  private static final int STALLED_ROUNDS = 3;
  private static final Pattern HEAP_AFTER = Pattern.compile("M->(\\d+)M");

  @TempDir private Path directory = Path.of("");
  private int gcLogPosition;

  @Test
  void largeCalls_aloneTogetherAndStalled_costARouterNoAnswer() throws Exception {
    String options = "-Xlog:gc:file=" + directory.resolve("gc.log");
    try (LookupLoad load = new LookupLoad(directory, Map.of("BINDERY_JAVA_OPTS", options))) {
      load.feed(RELAYS);
      report("one of each", load.run(eachCall(1), Duration.ofMinutes(5)));
      for (LargeCall call : LargeCall.all()) {
        report(call.name(), load.run(Collections.nCopies(CALLS, call), ALONE));
      }
      report("together", load.run(eachCall(12), TOGETHER));

      AutoCloseable stalled = load.stall(eachCall(12));
      try (stalled) {
        for (int round = 0; round < STALLED_ROUNDS; round++) {
          report("beside stalled readers", load.run(eachCall(4), TOGETHER));
        }
      }
      assertThat(load.node().log())
          .doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError", "_failed ");
      assertThat(Files.readString(directory.resolve("gc.log"))).doesNotContain("Pause Full");
    }
  }

  private static List<LargeCall> eachCall(int times) {
    return Collections.nCopies(times, LargeCall.all()).stream().flatMap(List::stream).toList();
  }

  private void report(String phase, LookupLoad.Outcome outcome) throws IOException {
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
