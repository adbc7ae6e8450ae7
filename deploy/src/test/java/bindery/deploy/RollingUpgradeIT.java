package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes stopped and started again one after the other, by the same program and by one of the next
 * level, while a feeder feeds and requestors ask the nodes that are up.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RollingUpgradeIT {
  private static final int RENEWED = 100;

  @TempDir private static Path folder;

  private static PackagedProgram old;
  private static PackagedProgram next;
  private static MixedCluster cluster;
  private static DevRun nodes;

  @BeforeAll
  static void startCluster() throws Exception {
    old = PackagedProgram.unpack(folder);
    next = NextLevel.build(folder);
    cluster = MixedCluster.start(old, folder);
    nodes = cluster.nodes();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static String client(int number) {
    return PutLine.CLIENT.formatted(number);
  }

  @Test
  @Order(1)
  void restart_ofOneNodeAfterTheOther_failsNoQueryAndLosesNothing() throws Exception {
    cluster.whileFed(
        () -> {
          for (int node = 1; node <= 3; node++) {
            cluster.restart(node, old);
          }
        });
    cluster.assertNothingLost();
    assertLogged("event=leadership_handed_over", 1, 2, 3);
  }

  /** One of those nodes has logged it. */
  private static void assertLogged(String event, int... among) throws Exception {
    boolean isLogged = false;
    for (int node : among) {
      isLogged |= nodes.log(node).contains(event);
    }
    assertThat(isLogged).as(event).isTrue();
  }

  @Test
  @Order(2)
  void upgrade_ofOneNodeAfterTheOther_failsNoQueryAndLosesNothing() throws Exception {
    cluster.whileFed(
        () -> {
          cluster.restart(3, next);
          cluster.restart(3, old); // nothing is settled yet: it can be taken back
          cluster.restart(1, next);
          cluster.restart(2, next);
          cluster.assertAlike(); // old and new side by side
          assertRefusedFor("member n3 supports level 4");
          cluster.restart(3, next);
        });
    cluster.assertNothingLost();
  }

  private static void assertRefusedFor(String obstacle) {
    PackagedProgram.Outcome refused =
        old.run("upgrade", "finalize", "--server", nodes.api(1), "--server", nodes.api(2));
    assertThat(refused.exit()).as(refused.err()).isEqualTo(5);
    assertThat(refused.err()).contains("the cluster stays at level 4", obstacle);
  }

  @Test
  @Order(3)
  void finalize_allMembersUpgraded_writesInTheNewFormatFromThenOn() throws Exception {
    int before = cluster.fed();
    cluster.whileAsked(
        IntStream.of(1, 2, 3),
        () ->
            cluster.whileFed(
                () ->
                    await()
                        .atMost(MixedCluster.PATIENCE)
                        .untilAsserted(
                            () ->
                                assertThat(cluster.finalizeUpgrade()).contains("now at level 5"))));
    int fed = cluster.fed();
    StringBuilder renewals = new StringBuilder();
    for (int client = 1; client <= RENEWED; client++) {
      renewals.append(PutLine.of(client, PutLine.CLTT + 600));
    }
    nodes.feed(1, renewals.toString());
    cluster.assertNothingLost();

    assertThat(nodes.stop(3)).isZero();
    Map<String, Integer> formats = RowFormats.of(nodes.data(3));
    assertThat(formats).hasSize(fed);
    for (int client = 1; client <= before; client++) {
      assertThat(formats).containsEntry(client(client), client <= RENEWED ? 2 : 1);
    }
    assertThat(formats).containsEntry(client(fed), 2);
  }

  @Test
  @Order(4)
  void start_rowsLostAtTheNewLevel_fetchesACopyOfBothFormats() throws Exception {
    deleteAll(nodes.data(3).resolve("store")); // of n3, which is stopped since its rows were read
    nodes.startAgain(3, next);
    nodes.awaitReady(3);

    assertLogged("event=checkpoint-fetched", 3);
    cluster.assertNothingLost();
  }

  private static void deleteAll(Path path) throws Exception {
    Process process = new ProcessBuilder("rm", "-rf", path.toString()).inheritIO().start();
    assertThat(process.waitFor()).isZero();
  }

  @Test
  @Order(5)
  void start_oldProgramOnDataOfTheNewLevel_refusesByName() throws Exception {
    nodes.stop(2);
    nodes.startAgain(2, old);

    await().atMost(MixedCluster.PATIENCE).until(() -> !nodes.again(2).isAlive());
    assertThat(nodes.again(2).exitValue()).isEqualTo(1);
    assertLogged("is of level 5 (this program knows up to 4)", 2);

    nodes.startAgain(2, next);
    nodes.awaitReady(2);
    cluster.assertNothingLost();
  }
}
