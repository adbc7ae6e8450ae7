package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.store.BindingStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling restart and a rolling upgrade to the next cluster level, while a feeder sends
 * updates and requestors query the running nodes.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RollingUpgradeIT {
  private static final int LEVEL = BindingStore.LEVEL_SUPPORTED;
  private static final int RENEWED = 100;

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram old;
  private static PackagedProgram next;
  private static MixedVersionCluster cluster;
  private static Cluster nodes;

  @BeforeAll
  static void startCluster() throws Exception {
    old = PackagedProgram.unpack(directory);
    next = NextLevel.build(directory);
    cluster = MixedVersionCluster.start(old, directory);
    nodes = cluster.nodes();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static String client(int number) {
    return JsonPutLines.DUID_FORMAT.formatted(number);
  }

  @Test
  @Order(1)
  void rollingRestart_failsNoQueryAndLosesNothing() throws Exception {
    cluster.whileFeeding(
        () -> {
          for (int node = 1; node <= 3; node++) {
            cluster.restart(node, old);
          }
        });
    cluster.assertNothingLost();
    assertLogged("event=leadership_handed_over", 1, 2, 3);
  }

  /** Asserts that at least one of these nodes logged the text. */
  private static void assertLogged(String event, int... candidates) {
    await(event)
        .atMost(MixedVersionCluster.TIMEOUT)
        .until(
            () ->
                IntStream.of(candidates).anyMatch(node -> nodes.node(node).log().contains(event)));
  }

  @Test
  @Order(2)
  @Tag("main-path")
  void rollingUpgrade_failsNoQueryAndLosesNothing() throws Exception {
    cluster.whileFeeding(
        () -> {
          cluster.restart(3, next);
          cluster.restart(3, old); // not finalized yet, so rollback works
          cluster.restart(1, next);
          cluster.restart(2, next);
          nodes.assertHashesMatch(); // old and new side by side
          assertFinalizeRefused("member n3 supports level " + LEVEL);
          cluster.restart(3, next);
        });
    cluster.assertNothingLost();
  }

  private static void assertFinalizeRefused(String reason) {
    PackagedProgram.CommandResult refused =
        old.run(
            "upgrade",
            "finalize",
            "--server",
            nodes.node(1).apiAddress(),
            "--server",
            nodes.node(2).apiAddress());
    assertThat(refused.exitCode()).as(refused.err()).isEqualTo(5);
    assertThat(refused.err()).contains("the cluster stays at level " + LEVEL, reason);
  }

  @Test
  @Order(3)
  @Tag("main-path")
  void finalize_allMembersUpgraded_writesLaterRowsInNewFormat() throws Exception {
    int before = cluster.clientCount();
    cluster.whileQuerying(
        IntStream.of(1, 2, 3),
        () ->
            cluster.whileFeeding(
                () ->
                    await()
                        .atMost(MixedVersionCluster.TIMEOUT)
                        .untilAsserted(
                            () ->
                                assertThat(cluster.finalizeUpgrade())
                                    .contains("now at level " + (LEVEL + 1)))));
    int clientCount = cluster.clientCount();
    StringBuilder renewals = new StringBuilder();
    for (int client = 1; client <= RENEWED; client++) {
      renewals.append(JsonPutLines.of(client, JsonPutLines.CLTT + 600));
    }
    nodes.feed(1, renewals.toString());
    cluster.assertNothingLost();

    assertThat(nodes.node(3).stop()).isZero();
    Map<String, Integer> formats = RowFormatReader.read(nodes.node(3).dataDirectory());
    assertThat(formats).hasSize(clientCount);
    for (int client = 1; client <= before; client++) {
      assertThat(formats).containsEntry(client(client), client <= RENEWED ? 2 : 1);
    }
    assertThat(formats).containsEntry(client(clientCount), 2);
  }

  @Test
  @Order(4)
  void start_storeLostAtNewLevel_fetchesCheckpointWithBothFormats() throws Exception {
    DurableFiles.delete(
        nodes
            .node(3)
            .dataDirectory()
            .resolve("store")); // n3 is still stopped from the previous test
    nodes.node(3).setProgram(next).start();
    nodes.node(3).awaitReady();

    assertLogged("event=checkpoint-fetched", 3);
    cluster.assertNothingLost();
  }

  @Test
  @Order(5)
  void start_oldVersionOnNewLevelData_failsAndNamesTheLevel() throws Exception {
    nodes.node(2).stop();
    nodes.node(2).setProgram(old).start();

    assertThat(nodes.node(2).process().awaitExit(MixedVersionCluster.TIMEOUT)).isEqualTo(1);
    assertLogged(
        "requires cluster level "
            + (LEVEL + 1)
            + ", but this version of Bindery supports only levels up to "
            + LEVEL,
        2);

    nodes.node(2).setProgram(next).start();
    nodes.node(2).awaitReady();
    cluster.assertNothingLost();
  }
}
