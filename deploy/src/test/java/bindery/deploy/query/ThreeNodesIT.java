package bindery.deploy.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.deploy.testbed.router.SocketRequestor.Answer;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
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
  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
  }

  private static Set<String> clientsAt(int node) throws Exception {
    byte[] link = InetAddress.getByName("2001:db8:a::77").getAddress();
    Answer answer =
        SocketRequestor.send(
            cluster.node(node).leasequeryPort(), SocketRequestor.byLink(link, false));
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
              cluster.node(node).leasequeryPort(),
              SocketRequestor.byClient(client, new byte[16], false));
      assertThat(answer.status()).isEqualTo(11); // QueryTerminated, V-26
    }
  }

  @Test
  @Order(2)
  void feed_oneLine_isFoundByLinkOnEveryNode() throws Exception {
    PackagedProgram.CommandResult put =
        program.run(
            "link", "put", "access", "2001:db8:a::/64", "--server", cluster.node(2).apiAddress());
    assertThat(put.exitCode()).as(put.err()).isZero();

    cluster.feedWithFailover(3, JsonPutLines.of(1, 1));

    for (int node = 1; node <= 3; node++) {
      assertThat(clientsAt(node)).isEqualTo(expectedClients(1));
    }
  }

  @Test
  @Order(3)
  void kill9_anyNode_othersAcceptUpdatesAndItCatchesUpAfterRestart() throws Exception {
    int fed = 1;
    for (int node = 1; node <= 3; node++) {
      cluster.node(node).kill();
      int survivor = node % 3 + 1;
      cluster.feedWithFailover(survivor, JsonPutLines.of(fed + 1, 50));
      fed += 50;
      assertThat(clientsAt(survivor)).isEqualTo(expectedClients(fed));

      cluster.node(node).start();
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
              cluster.node(node).leasequeryAddress());
      assertThat(answer.exitCode()).as(answer.err()).isZero();
      assertThat(answer.lines()).hasSize(151);
    }
  }

  @Test
  @Order(5)
  void node_sigterm_exitsWithZeroAndRestarts() throws Exception {
    assertThat(cluster.node(3).stop()).isZero();
    assertThat(cluster.node(3).log()).contains("event=stopped");

    cluster.node(3).start();
    cluster.awaitServing(3);
  }

  @Test
  @Order(6)
  void node_emptyDataDirectoryUnderOldName_refusesToStart() throws Exception {
    cluster.node(2).kill();
    DurableFiles.delete(cluster.node(2).dataDirectory());
    cluster.node(2).start();

    assertThat(cluster.node(2).process().awaitExit(Duration.ofSeconds(60))).isEqualTo(1);
    assertThat(cluster.node(2).log()).contains("must not vote again under its old name");
    assertThat(clientsAt(1)).isEqualTo(expectedClients(151));
  }

  @Test
  @Order(6)
  void dev_portsInUse_failsBeforeStartingNodes() {
    PackagedProgram.CommandResult second =
        program.run(
            "dev",
            "--dir",
            directory.resolve("second").toString(),
            "--base-port",
            String.valueOf(cluster.node(1).leasequeryPort() - 1));
    assertThat(second.exitCode()).isEqualTo(1);
    assertThat(second.err()).contains("is in use").contains("--base-port").doesNotContain("ready");
  }
}
