package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.SocketRequestor.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the end-to-end path from a JSON input line to a leasequery answer on each of three nodes,
 * while nodes are killed and restarted.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ThreeNodesIT {
  /** The number of bindings in a large answer, far more than socket buffers hold. */
  private static final int LARGE_ANSWER_BINDINGS = 40_000;

  private static final String FOLLOWED_RELAY_ID = "0003000102005e1000cc";

  @TempDir private static Path directory;

  private static PackagedProgram program;
  private static DevClusterProcess cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = DevClusterProcess.start(program, directory.resolve("cluster"));
  }

  @AfterAll
  static void stopCluster() throws Exception {
    cluster.close();
  }

  private static void feed(int node, int first, int count) {
    PackagedProgram.CommandResult fed =
        program.runWithInput(
            JsonPutLines.of(first, count),
            "feed",
            "json",
            "-",
            "--server",
            cluster.apiAddress(node),
            "--server",
            cluster.apiAddress(node % 3 + 1));
    assertThat(fed.exitCode()).as(fed.err()).isZero();
  }

  private static Set<String> clientsAt(int node) throws Exception {
    byte[] link = InetAddress.getByName("2001:db8:a::77").getAddress();
    Answer answer =
        SocketRequestor.send(cluster.leasequeryPort(node), SocketRequestor.byLink(link, false));
    Set<String> clients = new TreeSet<>();
    answer.clientData().forEach(data -> clients.add(data.client()));
    return clients;
  }

  private static Set<String> expectedClients(int count) {
    Set<String> clients = new TreeSet<>();
    for (int i = 1; i <= count; i++) {
      clients.add(JsonPutLines.DUID_FORMAT.formatted(i));
    }
    return clients;
  }

  @Test
  @Order(1)
  void query_storeNeverFed_isTerminatedOnEveryNode() throws Exception {
    byte[] client = HexFormat.of().parseHex(JsonPutLines.DUID_FORMAT.formatted(1));
    for (int node = 1; node <= 3; node++) {
      Answer answer =
          SocketRequestor.send(
              cluster.leasequeryPort(node), SocketRequestor.byClient(client, new byte[16], false));
      assertThat(answer.status()).isEqualTo(11); // QueryTerminated, V-26
    }
  }

  @Test
  @Order(2)
  void feed_oneLine_isFoundByLinkOnEveryNode() throws Exception {
    PackagedProgram.CommandResult put =
        program.run("link", "put", "access", "2001:db8:a::/64", "--server", cluster.apiAddress(2));
    assertThat(put.exitCode()).as(put.err()).isZero();

    feed(3, 1, 1);

    for (int node = 1; node <= 3; node++) {
      assertThat(clientsAt(node)).isEqualTo(expectedClients(1));
    }
  }

  @Test
  @Order(3)
  void kill9_anyNode_othersAcceptUpdatesAndItCatchesUpAfterRestart() throws Exception {
    int fed = 1;
    for (int node = 1; node <= 3; node++) {
      cluster.kill9(node);
      int survivor = node % 3 + 1;
      feed(survivor, fed + 1, 50);
      fed += 50;
      assertThat(clientsAt(survivor)).isEqualTo(expectedClients(fed));

      cluster.restart(node);
      cluster.awaitServing(node);
      int expectedCount = fed;
      int queriedNode = node;
      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .untilAsserted(
              () -> assertThat(clientsAt(queriedNode)).isEqualTo(expectedClients(expectedCount)));
    }
  }

  @Test
  @Order(4)
  void queryCommand_returnsAllBindingsOnEveryNode() {
    for (int node = 1; node <= 3; node++) {
      PackagedProgram.CommandResult answer =
          program.run(
              "query",
              "relay",
              "0003000102005e1000aa",
              "-o",
              "json",
              "--server",
              cluster.leasequeryAddress(node));
      assertThat(answer.exitCode()).as(answer.err()).isZero();
      assertThat(answer.lines()).hasSize(151);
    }
  }

  @Test
  @Order(5)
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
    PackagedProgram.CommandResult put =
        program.run("link", "put", "large", "2001:db8:b::/64", "--server", cluster.apiAddress(1));
    assertThat(put.exitCode()).as(put.err()).isZero();
    PackagedProgram.CommandResult fed =
        program.runWithInput(
            lines.toString(), "feed", "json", "-", "--server", cluster.apiAddress(1));
    assertThat(fed.exitCode()).as(fed.err()).isZero();
    byte[] query =
        SocketRequestor.byRelay(
            HexFormat.of().parseHex("0003000102005e1000bb"), new byte[16], true);
    List<String> baseline = content(SocketRequestor.send(cluster.leasequeryPort(1), query));
    assertThat(baseline).hasSize(LARGE_ANSWER_BINDINGS);

    for (int node = 1; node <= 3; node++) {
      int killedNode = node;
      int queriedNode = node % 3 + 1;
      Answer answer =
          SocketRequestor.send(
              cluster.leasequeryPort(queriedNode),
              query,
              10,
              () -> {
                try {
                  cluster.kill9(killedNode);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      assertThat(content(answer)).isEqualTo(baseline);
      feed(queriedNode, 1, 1); // the two survivors still accept updates
      cluster.restart(node);
      cluster.awaitServing(node);
      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(
                          content(SocketRequestor.send(cluster.leasequeryPort(killedNode), query)))
                      .isEqualTo(baseline));
    }
  }

  // Each node is killed once, including the one that serves the subscription.
  @Test
  @Order(6)
  void follow_whileNodesAreKilled_printsEveryChange() throws Exception {
    feedFollowedRelay(1, 1, 10);
    Path output = directory.resolve("followed");
    List<String> command =
        new ArrayList<>(List.of("query", "relay", FOLLOWED_RELAY_ID, "--follow"));
    command.addAll(List.of("-o", "json"));
    for (int node = 1; node <= 3; node++) {
      command.addAll(List.of("--server", cluster.leasequeryAddress(node)));
    }
    Process subscriber = program.start(output, List.of(), command.toArray(new String[0]));
    try {
      awaitClientsPrinted(output, 10);
      int fed = 10;
      for (int node = 1; node <= 3; node++) {
        int survivor = node % 3 + 1;
        feedFollowedRelay(node, fed + 1, 20);
        cluster.kill9(node);
        feedFollowedRelay(survivor, fed + 21, 20);
        fed += 40;
        awaitClientsPrinted(output, fed);
        cluster.restart(node);
        cluster.awaitServing(node);
      }
    } finally {
      subscriber.destroy();
    }
    assertThat(subscriber.waitFor()).isEqualTo(143); // SIGTERM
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
    PackagedProgram.CommandResult fed =
        program.runWithInput(
            lines.toString(),
            "feed",
            "json",
            "-",
            "--server",
            cluster.apiAddress(node),
            "--server",
            cluster.apiAddress(node % 3 + 1));
    assertThat(fed.exitCode()).as(fed.err()).isZero();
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

  @Test
  @Order(7)
  void node_sigterm_exitsWithZeroAndRestarts() throws Exception {
    cluster.restartedProcess(3).destroy(); // SIGTERM
    await().atMost(Duration.ofSeconds(60)).until(() -> !cluster.restartedProcess(3).isAlive());
    assertThat(cluster.restartedProcess(3).exitValue()).isZero();
    assertThat(cluster.log(3)).contains("event=stopped");

    cluster.restart(3);
    cluster.awaitServing(3);
  }

  @Test
  @Order(8)
  void node_emptyDataDirectoryUnderOldName_refusesToStart() throws Exception {
    cluster.kill9(2);
    deleteRecursively(cluster.dataDirectory(2));
    cluster.restart(2);

    await().atMost(Duration.ofSeconds(60)).until(() -> !cluster.restartedProcess(2).isAlive());
    assertThat(cluster.restartedProcess(2).exitValue()).isEqualTo(1);
    assertThat(cluster.log(2)).contains("must not vote again under its old name");
    assertThat(clientsAt(1)).isEqualTo(expectedClients(151));
  }

  private static void deleteRecursively(Path path) throws Exception {
    Process process = new ProcessBuilder("rm", "-rf", path.toString()).inheritIO().start();
    assertThat(process.waitFor()).isZero();
  }

  @Test
  @Order(8)
  void dev_portsInUse_failsBeforeStartingNodes() {
    PackagedProgram.CommandResult second =
        program.run(
            "dev",
            "--dir",
            directory.resolve("second").toString(),
            "--base-port",
            cluster.basePort());
    assertThat(second.exitCode()).isEqualTo(1);
    assertThat(second.err()).contains("is in use").contains("--base-port").doesNotContain("ready");
  }
}
