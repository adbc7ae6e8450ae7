package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with half the memory that they have by default, and the largest of what they take.
 */
final class LargestIT {
  private static final int IDS = 32;
  private static final int CLIENTS = 40;
  private static final int PREFIXES = 1_000;
  private static final long MINUTES_MAX = 5;

  @TempDir private static Path folder;

  private static PackagedProgram program;
  private static DevRun cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(folder);
    cluster =
        DevRun.start(program, folder.resolve("cluster"), "BINDERY_JAVA_OPTS=-Xmx256m -Xms64m");
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  /** A client behind a relay with that many relay-IDs, and as many remote-IDs of 1,024 octets. */
  private static String line(int feeder, int client, int firstRelay, int relayIds, int remoteIds) {
    StringBuilder options = new StringBuilder();
    for (int i = 0; i < relayIds; i++) {
      options.append("0035000a%s".formatted(relay(firstRelay + i)));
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

  private static String relay(int number) {
    return "0003000102005e%06x".formatted(0x100000 + number);
  }

  private static PackagedProgram.Outcome feed(int node, String feeder, String lines) {
    return program.runWith(
        lines, "feed", "json", "-", "--feeder", feeder, "--server", cluster.api(node));
  }

  private void assertAllWell() throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.awaitServing(node);
      assertThat(cluster.log(node)).doesNotContain("OutOfMemoryError", "event=entry-ends-node");
    }
    program.ok(
        "hash", "--server", cluster.api(1), "--server", cluster.api(2), "--server", cluster.api(3));
  }

  @Test
  void feed_aClientWithThousandsOfRelayIds_isKeptWithAWarningAndStopsNoNode() throws Exception {
    PackagedProgram.Outcome fed = feed(1, "poison", line(9, 1, IDS, 4_200, 0));

    assertThat(fed.exit()).as(fed.err()).isZero();
    assertThat(fed.err()).contains("more than 32 distinct relay-IDs in one exchange");
    assertThat(
            program
                .ok(
                    "query",
                    "relay",
                    relay(2 * IDS - 1),
                    "-o",
                    "json",
                    "--server",
                    cluster.leasequery(2))
                .lines())
        .hasSize(1);
    assertThat(
            program
                .run(
                    "query",
                    "relay",
                    relay(2 * IDS),
                    "-o",
                    "json",
                    "--server",
                    cluster.leasequery(2))
                .out())
        .isEmpty();
    assertAllWell();
  }

  @Test
  void feed_theLargestFromSeveralFeedersAtOnce_whileAsked_endsNobody() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(5);
    try {
      List<Future<PackagedProgram.Outcome>> feeds = new ArrayList<>();
      for (int node = 1; node <= 3; node++) {
        int feeder = node;
        StringBuilder lines = new StringBuilder();
        for (int client = 0; client < CLIENTS; client++) {
          lines.append(line(feeder, client, 0, IDS, IDS));
        }
        feeds.add(threads.submit(() -> feed(feeder, "largest-" + feeder, lines.toString())));
      }
      List<String> link = new ArrayList<>(List.of("link", "put", "wide"));
      for (int i = 0; i < PREFIXES; i++) {
        link.add("3fff:%x::/48".formatted(i));
      }
      link.addAll(List.of("--server", cluster.api(2)));
      feeds.add(threads.submit(() -> program.run(link.toArray(new String[0]))));
      for (Future<PackagedProgram.Outcome> feed : feeds) {
        PackagedProgram.Outcome outcome = feed.get(MINUTES_MAX, TimeUnit.MINUTES);
        assertThat(outcome.exit()).as(outcome.err()).isZero();
      }
    } finally {
      threads.shutdownNow();
    }
    String last = relay(IDS - 1);
    for (int node = 1; node <= 3; node++) {
      assertThat(
              program
                  .ok("query", "relay", last, "-o", "json", "--server", cluster.leasequery(node))
                  .lines())
          .hasSize(3 * CLIENTS);
    }
    assertAllWell();
  }
}
