package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that three nodes with half the default heap survive the largest inputs that they accept.
 */
final class MaximumInputSizeIT {
  private static final int MAX_IDS = 32;
  private static final int CLIENTS = 40;
  private static final int PREFIXES = 1_000;
  private static final long TIMEOUT_MINUTES = 5;

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.likeDev(program, directory.resolve("cluster"));
    cluster.setEnvironment(
        RestartableProcess.javaOptions("-Xmx256m -Xms64m -XX:-UseSerialGC -XX:+UseG1GC"));
    cluster.start().awaitServing(1, 2, 3);
  }

  /**
   * Returns a JSON line for a client with the given numbers of relay-IDs and 1,024-octet
   * remote-IDs.
   */
  private static String line(int feeder, int client, int firstRelay, int relayIds, int remoteIds) {
    StringBuilder options = new StringBuilder();
    for (int i = 0; i < relayIds; i++) {
      options.append("0035000a%s".formatted(relayId(firstRelay + i)));
    }
    for (int i = 0; i < remoteIds; i++) {
      options.append("00250400%08x%s".formatted(32_473, "%04x".formatted(i).repeat(510)));
    }
    return """
        {"op":"put","client":"0003000102005e%02x%04x","address":"2001:db8:%x::%x","iaid":1,\
        "preferred":4294967295,"valid":4294967295,"cltt":1764000000,"relays":[{"hop":0,\
        "link":"2001:db8:%x::1","peer":"fe80::1","options":"%s"}]}
        """
        .formatted(feeder, client, feeder, 0x1000 + client, feeder, options);
  }

  private static String relayId(int number) {
    return "0003000102005e%06x".formatted(0x100000 + number);
  }

  private static PackagedProgram.CommandResult feed(int node, String feeder, String lines) {
    return program.runWithInput(
        lines,
        "feed",
        "json",
        "-",
        "--feeder",
        feeder,
        "--server",
        cluster.node(node).apiAddress());
  }

  private void assertClusterHealthy() throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.awaitServing(node);
      assertThat(cluster.node(node).log())
          .doesNotContain("OutOfMemoryError", "event=entry-ends-node");
    }
    cluster.assertHashesMatch();
  }

  @Test
  void feed_clientWithThousandsOfRelayIds_isStoredWithWarningAndCrashesNoNode() throws Exception {
    PackagedProgram.CommandResult result = feed(1, "poison", line(9, 1, MAX_IDS, 4_200, 0));

    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.err()).contains("more than 32 distinct relay-IDs in one exchange");
    assertThat(
            program
                .runSuccessfully(
                    "query",
                    "relay",
                    relayId(2 * MAX_IDS - 1),
                    "-o",
                    "json",
                    "--server",
                    cluster.node(2).leasequeryAddress())
                .lines())
        .hasSize(1);
    assertThat(
            program
                .run(
                    "query",
                    "relay",
                    relayId(2 * MAX_IDS),
                    "-o",
                    "json",
                    "--server",
                    cluster.node(2).leasequeryAddress())
                .out())
        .isEmpty();
    assertClusterHealthy();
  }

  @Test
  void feed_largestItemsFromConcurrentFeeders_crashesNoNode() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(5);
    try {
      List<Future<PackagedProgram.CommandResult>> feeds = new ArrayList<>();
      for (int node = 1; node <= 3; node++) {
        int feeder = node;
        StringBuilder lines = new StringBuilder();
        for (int client = 0; client < CLIENTS; client++) {
          lines.append(line(feeder, client, 0, MAX_IDS, MAX_IDS));
        }
        feeds.add(threads.submit(() -> feed(feeder, "largest-" + feeder, lines.toString())));
      }
      List<String> link = new ArrayList<>(List.of("link", "put", "wide"));
      for (int i = 0; i < PREFIXES; i++) {
        link.add("3fff:%x::/48".formatted(i));
      }
      link.addAll(List.of("--server", cluster.node(2).apiAddress()));
      feeds.add(threads.submit(() -> program.run(link.toArray(new String[0]))));
      for (Future<PackagedProgram.CommandResult> feed : feeds) {
        PackagedProgram.CommandResult result = feed.get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        assertThat(result.exitCode()).as(result.err()).isZero();
      }
    } finally {
      threads.shutdownNow();
    }
    String last = relayId(MAX_IDS - 1);
    for (int node = 1; node <= 3; node++) {
      assertThat(
              program
                  .runSuccessfully(
                      "query",
                      "relay",
                      last,
                      "-o",
                      "json",
                      "--server",
                      cluster.node(node).leasequeryAddress())
                  .lines())
          .hasSize(3 * CLIENTS);
    }
    assertClusterHealthy();
  }
}
