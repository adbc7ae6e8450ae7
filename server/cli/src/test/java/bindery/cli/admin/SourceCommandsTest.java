package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import bindery.v1.SyncProgress;
import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SourceCommandsTest {
  private final StubApiNode node;

  SourceCommandsTest() throws IOException {
    node = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CommandRun source(String... arguments) {
    String[] all = new String[3 + arguments.length];
    all[0] = "source";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    all[1 + arguments.length] = "--server";
    all[2 + arguments.length] = node.address();
    return CommandRun.of(all);
  }

  private static SourceStatus.Builder kea(String name) {
    return SourceStatus.newBuilder()
        .setName(name)
        .setFed(true)
        .setLastItemMillis(1_764_000_000_000L)
        .setHeardMillis(60_000)
        .addFeeders(FeederStatus.newBuilder().setName("a").setLastSequence(77));
  }

  @Test
  void list_everyState_isPrinted() {
    node.setStatus(
        StatusResponse.newBuilder()
            .setClusterTimeMillis(1_764_000_060_000L)
            .addSources(kea("fed").setSkewMillis(-12))
            .addSources(kea("silent").setSilent(true).addWarnings("clock").addWarnings("silent"))
            .addSources(kea("syncing").addFeeders(FeederStatus.newBuilder().setSyncOpen(true)))
            .addSources(kea("held"))
            .addSources(SourceStatus.newBuilder().setName("new"))
            .addJobs(
                JobStatus.newBuilder()
                    .setKind(JobStatus.Kind.SWEEP_HELD)
                    .setSource("held")
                    .setLive(4_000)
                    .setGoing(3_000))
            .build());

    CommandRun run = source("list");

    assertThat(run.exit()).isZero();
    assertThat(run.lines()).hasSize(6);
    assertThat(run.lines().get(0)).contains("NAME", "LAST HEARD", "WARNINGS", "STATE");
    assertThat(run.lines().get(1)).contains("a@77").contains("1m ago").contains("-12ms");
    assertThat(run.lines().get(1)).endsWith("fed");
    assertThat(run.lines().get(2)).endsWith("clock,silent  silent");
    assertThat(run.lines().get(3)).endsWith("in a resync");
    assertThat(run.lines().get(4)).endsWith("sweep held back: 3000 of 4000 would end");
    assertThat(run.lines().get(5)).contains("never").endsWith("never fed");
    assertThat(source("list", "-o", "json").lines().get(3))
        .contains("\"name\":\"held\"")
        .contains("\"state\":\"sweep held back: 3000 of 4000 would end\"");
  }

  @Test
  void list_disconnectedSource_warnsAndKeepsItsStateWord() {
    node.setStatus(
        StatusResponse.newBuilder()
            .addSources(kea("kea1").setDisconnected(true).addWarnings("disconnected"))
            .build());

    CommandRun run = source("list");

    assertThat(run.exit()).isZero();
    assertThat(run.lines().get(1)).endsWith("disconnected  fed");
    assertThat(run.err()).startsWith("Warning: source kea1 is disconnected");
    assertThat(source("list", "-o", "json").out())
        .contains("\"disconnected\":true")
        .contains("\"state\":\"fed\"");
  }

  @Test
  void list_syncsInProgress_showsWhatIsKnown() {
    SyncProgress.Builder sync = SyncProgress.newBuilder().setLeases(120_000);
    node.setStatus(
        StatusResponse.newBuilder()
            .addSources(kea("stalled").setSync(sync))
            .addSources(kea("pipe").setSync(sync.setLeasesPerSecond(9_500)))
            .addSources(kea("file").setFed(false).setSync(sync.setPermille(309).setSecondsLeft(95)))
            .build());

    assertThat(source("list").err().lines())
        .containsExactly(
            "source stalled: resync: 120000 leases, waiting for the feeder",
            "source pipe: resync: 120000 leases, 9500 per second",
            "source file: first sync: 120000 leases (30%), 9500 per second, about 1m 35s left");
    assertThat(source("list", "-o", "json").lines().get(2))
        .contains(
            "\"sync\":{\"leases\":120000,\"leases_per_second\":9500,\"permille\":309,"
                + "\"seconds_left\":95}");
  }

  @Test
  void acceptSweepAndRemove_validSource_sendRequestAndReport() {
    CommandRun accepted = source("accept-sweep", "kea1");
    CommandRun removed = source("remove", "kea2");

    assertThat(accepted.exit()).isZero();
    assertThat(accepted.err()).contains("source kea1: started; bindery status shows");
    assertThat(removed.err()).contains("source kea2: done");
    assertThat(node.sourceCalls).containsOnlyKeys("accept kea1", "remove kea2");
  }

  @Test
  void remove_unknown_exits4() {
    node.refuseWith(Status.NOT_FOUND.withDescription("no source named kea9"));

    CommandRun run = source("remove", "kea9");

    assertThat(run.exit()).isEqualTo(4);
    assertThat(run.err()).contains("no source named kea9");
  }

  @Test
  void source_badName_isAUsageError() {
    assertThat(source("remove", "kea one").exit()).isEqualTo(2);
    assertThat(CommandRun.of("source").exit()).isEqualTo(2);
  }

  @Test
  void list_connectedFeeder_showsItsAddress() {
    FeederStatus.Builder feeder =
        FeederStatus.newBuilder().setName("ha").setAddress("192.0.2.5").setNode("n2");
    node.setStatus(StatusResponse.newBuilder().addSources(kea("kea1").addFeeders(feeder)).build());

    assertThat(source("list").err())
        .isEqualTo("source kea1: feeder ha is connected from 192.0.2.5 to node n2\n");
    assertThat(source("list", "-o", "json").out()).contains("\"address\":\"192.0.2.5\"");
  }
}
