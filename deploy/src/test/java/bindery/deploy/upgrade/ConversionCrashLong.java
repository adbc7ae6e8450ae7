package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.store.BindingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Converts the directory of a killed single node of an unsupported level, and prints the time and
 * the peak memory. Then kills the conversion of that directory at ten points, and directly after
 * its end. Each next start must have every lease.
 *
 * <p>The system property {@code conversion.leases} sets the number of leases, of which a tenth is
 * only in the log. {@code deploy/upgrade} builds the old release and passes the path of its
 * tarball.
 */
final class ConversionCrashLong {
  private static final int LEASES = Integer.getInteger("conversion.leases", 1_000_000);
  private static final int KILL_POINTS = 10;
  private static final int ATTEMPTS_MAX = 5;
  private static final int BATCH_SIZE = 1_000;
  private static final String STARTED = "event=conversion_started";
  private static final String CONVERTED = "event=store_converted";
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final NumberedLeases leases = new NumberedLeases();
  @TempDir private Path directory = Path.of("");

  @Test
  void conversion_killedAtAnyPoint_losesNothing() throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (Node node = Node.onLoopback(released, directory.resolve("node"))) {
      fillAndKill(node, released);
      DurableFiles.move(node.dataDirectory(), original());
      node.setProgram(current);

      Duration duration = convertUndisturbed(node);
      BackupCheck.run(current, directory, node.apiAddress());
      node.kill();

      for (int point = 0; point < KILL_POINTS; point++) {
        duration = killDuringConversion(node, duration, point);
        assertNextStartHasAllLeases(node);
      }
      startConversion(node);
      awaitEvent(node, CONVERTED);
      node.kill();
      assertNextStartHasAllLeases(node);
    }
  }

  private Path original() {
    return directory.resolve("original");
  }

  private void fillAndKill(Node node, PackagedProgram released) throws Exception {
    node.set("raft.snapshot-interval", "365d").start().awaitReady();
    released.runSuccessfully(
        "link", "put", NumberedLeases.LINK, NumberedLeases.PREFIX, "--server", node.apiAddress());
    leases.feed(node, LEASES - LEASES / 10, BATCH_SIZE);
    NumberedLeases.flush(node);
    leases.feed(node, LEASES, BATCH_SIZE);
    long applied = (long) node.metric("bindery_raft_applied_index");
    node.kill();
    node.unset("raft.snapshot-interval");
    assertThat(BindingStore.readAppliedIndex(node.dataDirectory().resolve("store")).index())
        .as("some data is only in the Raft log")
        .isPositive()
        .isLessThan(applied);
  }

  /** Leaves the node running, and returns how long its conversion took. */
  private Duration convertUndisturbed(Node node) throws IOException {
    long start = startConversion(node);
    awaitEvent(node, CONVERTED);
    Duration duration = since(start);
    String peakMemory = readPeakMemory(node);
    node.awaitReady();
    System.out.printf(
        "converted %d leases in %.1f s, with a peak memory of %s; ready %.1f s after it began%n",
        LEASES, seconds(duration), peakMemory, seconds(since(start)));
    leases.assertStoredBy(node);
    return duration;
  }

  /**
   * Kills a conversion after that many tenths of its duration. If it has ended by then, this tries
   * again with the shorter duration.
   *
   * @return the duration to expect of the next conversion
   */
  private Duration killDuringConversion(Node node, Duration expected, int point)
      throws IOException {
    Duration duration = expected;
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Duration delay = duration.multipliedBy(point).dividedBy(KILL_POINTS);
      long start = startConversion(node);
      awaitCondition(
          node, () -> since(start).compareTo(delay) >= 0 || node.log().contains(CONVERTED));
      Duration elapsed = since(start);
      node.kill();
      if (!node.log().contains(CONVERTED)) {
        System.out.printf("killed the conversion after %.2f s%n", seconds(elapsed));
        return duration;
      }
      duration = elapsed;
    }
    throw new AssertionError("each conversion ended before point " + point);
  }

  /**
   * Starts the node with a new copy of the old directory and an empty log.
   *
   * @return the {@link System#nanoTime} at which the conversion began
   */
  private long startConversion(Node node) throws IOException {
    DurableFiles.delete(node.dataDirectory());
    Files.deleteIfExists(node.dataDirectory().resolveSibling("log"));
    SystemCommands.run(List.of("cp", "-a", original().toString(), node.dataDirectory().toString()));
    node.start();
    awaitEvent(node, STARTED);
    return System.nanoTime();
  }

  private void assertNextStartHasAllLeases(Node node) throws IOException {
    node.start();
    awaitCondition(node, () -> node.passes("/readyz"));
    leases.assertStoredBy(node);
    node.kill();
    try (Stream<Path> entries = Files.list(node.dataDirectory())) {
      assertThat(entries.filter(entry -> entry.toString().contains("/store-of-level-")))
          .singleElement()
          .satisfies(
              kept ->
                  assertThat(BindingStore.readAppliedIndex(kept))
                      .as("the old store")
                      .isEqualTo(BindingStore.readAppliedIndex(original().resolve("store"))));
    }
  }

  private static void awaitEvent(Node node, String event) {
    awaitCondition(node, () -> node.log().contains(event));
  }

  private static void awaitCondition(Node node, Callable<Boolean> condition) {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL)
        .failFast(node.process()::requireAlive)
        .until(condition);
  }

  /** Returns the highest resident set size of the node's process so far. */
  private static String readPeakMemory(Node node) throws IOException {
    Path status = Path.of("/proc", Long.toString(node.process().pid()), "status");
    String line =
        Files.readAllLines(status).stream()
            .filter(each -> each.startsWith("VmHWM:"))
            .findFirst()
            .orElseThrow();
    return Long.parseLong(line.replaceAll("\\D", "")) / 1_024 + " MiB";
  }

  private static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1_000.0;
  }
}
