package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.network.DisconnectingProxy;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.deploy.testbed.router.SocketRequestor.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests feeding through proxies that add delay, drop connections, lose acknowledgements and
 * duplicate batches. No acknowledged item may be lost or applied twice, and all nodes must hold the
 * same data.
 */
final class UnreliableNetworkFeedIT {
  private static final int LINES = 3_000;
  private static final int MAX_DISCONNECTS = 6;
  private static final int MAX_DROPPED_STREAMS = 4;

  @TempDir private static Path directory = Path.of("");
  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void start() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
    for (String link : List.of("9", "a")) {
      String prefix = "2001:db8:" + link + "::/64";
      assertThat(
              program
                  .inProcess()
                  .run("link", "put", link, prefix, "--server", cluster.node(1).apiAddress())
                  .exitCode())
          .isZero();
    }
  }

  private static String lines(String link, int client) {
    StringBuilder lines = new StringBuilder();
    for (int i = 1; i <= LINES; i++) {
      lines.append(
          """
          {"op":"put","client":"00030001%02x%08x","address":"2001:db8:%s::%x:%x","iaid":1,\
          "preferred":4294967295,"valid":4294967295,"cltt":%d}
          """
              .formatted(client, i, link, client, i, 1_764_000_000L + i % 7));
    }
    return lines.toString();
  }

  private static CommandResult feed(
      String input, String source, String feeder, List<String> servers) {
    List<String> arguments =
        new ArrayList<>(List.of("feed", "json", "-", "--source", source, "--feeder", feeder));
    servers.forEach(server -> arguments.addAll(List.of("--server", server)));
    return program.runWithInput(input, arguments.toArray(new String[0]));
  }

  private static CommandResult feedThroughProxies(int feeder, long seed) {
    try (DisconnectingProxy proxy1 = startProxy(1 + feeder % 3, seed);
        DisconnectingProxy proxy2 = startProxy(1 + (feeder + 1) % 3, seed + 1);
        DisconnectingProxy proxy3 = startProxy(1 + (feeder + 2) % 3, seed + 2)) {
      List<String> servers = List.of(proxy1.address(), proxy2.address(), proxy3.address());
      CommandResult result = feed(lines("9", feeder), "kea", "f" + feeder, servers);
      assertThat(proxy1.disconnects() + proxy2.disconnects() + proxy3.disconnects()).isPositive();
      return result;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static DisconnectingProxy startProxy(int node, long seed) throws IOException {
    String api = cluster.node(node).apiAddress();
    return new DisconnectingProxy(
        Integer.parseInt(api.substring(api.lastIndexOf(':') + 1)), MAX_DISCONNECTS, seed);
  }

  @Test
  void feed_connectionsDropped_appliesEachItemOnce() throws Exception {
    long seed = System.nanoTime();
    List<CompletableFuture<CommandResult>> feeds = new ArrayList<>();
    for (int feeder = 1; feeder <= 2; feeder++) {
      int number = feeder;
      feeds.add(
          CompletableFuture.supplyAsync(
              () -> feedThroughProxies(number, seed + 100L * number),
              task -> new Thread(task).start()));
    }
    assertFeedsSucceeded(feeds, seed);
    assertThat(feeds)
        .allSatisfy(result -> assertThat(result.get().err()).contains("already known 0"));
    assertStoredExactlyOnce("9", 2 * LINES, seed);
  }

  // Two sources send the same leases. Each has two feeders, and each feeder sends half of the
  // clients.
  @Test
  void feed_twoSourcesWithDuplicatedBatches_sharesEntriesAndAppliesEachItemOnce() throws Exception {
    long seed = System.nanoTime();
    try (DuplicatingFeedProxy proxy1 =
            new DuplicatingFeedProxy(cluster.node(1).apiAddress(), MAX_DROPPED_STREAMS, seed);
        DuplicatingFeedProxy proxy2 =
            new DuplicatingFeedProxy(cluster.node(2).apiAddress(), MAX_DROPPED_STREAMS, seed + 1)) {
      List<CompletableFuture<CommandResult>> feeds = new ArrayList<>();
      for (String source : List.of("east", "west")) {
        for (int half = 1; half <= 2; half++) {
          int client = half;
          List<String> servers = List.of(proxy1.address(), proxy2.address());
          feeds.add(
              CompletableFuture.supplyAsync(
                  () -> feed(lines("a", client), source, "f" + client, servers),
                  task -> new Thread(task).start()));
        }
      }
      assertFeedsSucceeded(feeds, seed);
      assertThat(proxy1.duplicatedBatches() + proxy2.duplicatedBatches()).isPositive();
      assertThat(proxy1.droppedStreams() + proxy2.droppedStreams()).isPositive();
    }
    assertStoredExactlyOnce("a", 2 * LINES, seed);
    assertThat(metric("bindery_feed_pieces_total"))
        .isGreaterThan(metric("bindery_feed_entries_total"));
  }

  private static void assertFeedsSucceeded(List<CompletableFuture<CommandResult>> feeds, long seed)
      throws Exception {
    for (CompletableFuture<CommandResult> result : feeds) {
      assertThat(result.get().exitCode()).as("seed %d: %s", seed, result.get().err()).isZero();
      assertThat(result.get().err()).contains("rejected 0");
    }
  }

  private static void assertStoredExactlyOnce(String link, int count, long seed) throws Exception {
    byte[] address = InetAddress.getByName("2001:db8:" + link + "::1").getAddress();
    for (int node = 1; node <= 3; node++) {
      Answer answer =
          SocketRequestor.send(
              cluster.node(node).leasequeryPort(), SocketRequestor.byLink(address, false));
      Set<String> clients = new HashSet<>();
      answer.clientData().forEach(data -> assertThat(clients.add(data.client())).isTrue());
      assertThat(clients).as("node %d, seed %d", node, seed).hasSize(count);
    }
    cluster.assertHashesMatch();
  }

  /** Returns the sum of a metric over all nodes. */
  private static double metric(String name) throws Exception {
    double sum = 0;
    for (int node = 1; node <= 3; node++) {
      sum += cluster.node(node).metric(name);
    }
    return sum;
  }
}
