package bindery.deploy.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.deploy.testbed.router.SocketRequestor.Answer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a large answer and a subscription stay complete while each node is killed in turn. */
final class NodeKillIT {
  /** The number of bindings in a large answer, far more than socket buffers hold. */
  private static final int LARGE_ANSWER_BINDINGS = 40_000;

  private static final String FOLLOWED_RELAY_ID = "0003000102005e1000cc";

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
    PackagedProgram.CommandResult put =
        program
            .inProcess()
            .run(
                "link",
                "put",
                "large",
                "2001:db8:b::/64",
                "--server",
                cluster.node(1).apiAddress());
    assertThat(put.exitCode()).as(put.err()).isZero();
  }

  @Test
  void kill9_duringLargeAnswerFromAnotherNode_doesNotAffectAnswer() throws Exception {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < LARGE_ANSWER_BINDINGS; i++) {
      lines.append(
          """
          {"op":"put","client":"0003000102005f%06x","prefix":"3fff:%x:%x00::/56","iaid":1,\
          "preferred":4294967295,"valid":4294967295,"cltt":1764000000,"relays":[{"hop":0,\
          "link":"2001:db8:b::1","peer":"fe80::2","options":"0025000c00007ed96c696e652d%06x0035000a0003000102005e1000bb"}]}
          """
              .formatted(i, i >>> 8, i & 0xff, i));
    }
    cluster.feed(1, lines.toString());
    byte[] query =
        SocketRequestor.byRelay(
            HexFormat.of().parseHex("0003000102005e1000bb"), new byte[16], true);
    List<String> baseline = content(SocketRequestor.send(cluster.node(1).leasequeryPort(), query));
    assertThat(baseline).hasSize(LARGE_ANSWER_BINDINGS);

    for (int node = 1; node <= 3; node++) {
      int killedNode = node;
      int queriedNode = node % 3 + 1;
      Answer answer =
          SocketRequestor.send(
              cluster.node(queriedNode).leasequeryPort(), query, 10, cluster.node(node)::kill);
      assertThat(content(answer)).isEqualTo(baseline);
      cluster.feedWithFailover(
          queriedNode, JsonPutLines.of(1, 1)); // the two survivors still accept updates
      cluster.node(node).start();
      cluster.awaitServing(node);
      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(
                          content(
                              SocketRequestor.send(
                                  cluster.node(killedNode).leasequeryPort(), query)))
                      .isEqualTo(baseline));
    }
  }

  // Each node is killed once, including the one that serves the subscription.
  @Test
  @Tag("main-path")
  void follow_whileNodesAreKilled_printsEveryChange() throws Exception {
    feedFollowedRelay(1, 1, 10);
    Path output = directory.resolve("followed");
    List<String> command =
        new ArrayList<>(List.of("query", "relay", FOLLOWED_RELAY_ID, "--follow"));
    command.addAll(List.of("-o", "json"));
    for (int node = 1; node <= 3; node++) {
      command.addAll(List.of("--server", cluster.node(node).leasequeryAddress()));
    }
    try (var subscriber = program.start(output, Map.of(), command.toArray(new String[0]))) {
      awaitClientsPrinted(output, 10);
      int fed = 10;
      for (int node = 1; node <= 3; node++) {
        int survivor = node % 3 + 1;
        feedFollowedRelay(node, fed + 1, 20);
        cluster.node(node).kill();
        feedFollowedRelay(survivor, fed + 21, 20);
        fed += 40;
        awaitClientsPrinted(output, fed);
        cluster.node(node).start();
        cluster.awaitServing(node);
      }
      assertThat(subscriber.stop()).isEqualTo(143); // SIGTERM
    }
  }

  private static void feedFollowedRelay(int node, int first, int count) {
    StringBuilder lines = new StringBuilder();
    for (int i = first; i < first + count; i++) {
      lines.append(
          """
          {"op":"put","client":"00030001020060%06x","prefix":"3fff:ff:%x00::/56","iaid":1,\
          "preferred":4294967295,"valid":4294967295,"cltt":1764000000,"relays":[{"hop":0,\
          "link":"2001:db8:b::1","peer":"fe80::2","options":"0035000a%s"}]}
          """
              .formatted(i, i, FOLLOWED_RELAY_ID));
    }
    cluster.feedWithFailover(node, lines.toString());
  }

  private static void awaitClientsPrinted(Path output, int clients) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> {
              try (Stream<String> lines = Files.lines(output)) {
                assertThat(
                        lines
                            .filter(line -> line.startsWith("{"))
                            .map(line -> line.substring(0, line.indexOf(',')))
                            .distinct())
                    .hasSize(clients);
              }
            });
  }

  /** Returns the content of an answer in order, without the CLT ages. */
  private static List<String> content(Answer answer) {
    return answer.clientData().stream()
        .map(data -> data.client() + " " + data.leases() + " " + data.relayData())
        .toList();
  }
}
