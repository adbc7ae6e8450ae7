package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.v1.Alive;
import bindery.v1.BeginSync;
import bindery.v1.ClusterStatus;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.SourceStatus;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a running node reports the cluster's state, its warnings, the progress of a first
 * sync, and stopped sources.
 */
@Tag("slow")
final class NodeStatusTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static Item exchangeWithTwoLeases() {
    Exchange.Builder exchange =
        Exchange.newBuilder()
            .setClient(ByteString.fromHex("00030001020000000001"))
            .setCltt(Instant.now().getEpochSecond());
    for (int host = 1; host <= 2; host++) {
      exchange.addLeases(
          LeaseUpdate.newBuilder()
              .setOperation(LeaseUpdate.Operation.PUT)
              .setKind(LeaseKind.ADDRESS)
              .setAddress(ByteString.fromHex("20010db800000000000000000000000" + host))
              .setValid(3_600));
    }
    return Item.newBuilder().setExchange(exchange).build();
  }

  @Test
  void queryz_whileTheOnlySourceIsSilent_failsOnlyWithQuorum(@TempDir Path directory)
      throws Exception {
    Item heartbeat = Item.newBuilder().setAlive(Alive.getDefaultInstance()).build();
    try (SingleNodeCluster node =
            SingleNodeCluster.start(directory, Map.of("feed.source-silent-after", "1s"));
        ServerList api = new ServerList(List.of(HostPort.parse(node.apiAddress())), null);
        FeedStream feed =
            FeedStream.open(
                api, new FeederId("kea", "a", 1), FeedOptions.DEFAULT.asService(), acked -> {})) {
      feed.put(exchangeWithTwoLeases());
      feed.put(heartbeat);
      feed.flush();

      await()
          .atMost(TIMEOUT)
          .until(() -> node.get("/queryz?quorum").contains("no source is being fed"));
      assertThat(node.response("/queryz?quorum").statusCode()).isEqualTo(503);
      for (String path : List.of("/queryz", "/readyz", "/livez")) {
        assertThat(node.response(path).statusCode()).as(path).isEqualTo(200);
      }

      await()
          .atMost(TIMEOUT)
          .until(
              () -> {
                feed.put(heartbeat);
                feed.flush();
                return node.response("/queryz?quorum").statusCode() == 200;
              });
    }
  }

  @Test
  void status_noRequestorsAndOnlyLoopbackPorts_hasNoWarning(@TempDir Path directory)
      throws Exception {
    assertThat(warnings(directory, Map.of())).noneMatch(text -> text.contains("requestors"));
  }

  @Test
  void status_noRequestorsBehindAProxy_warns(@TempDir Path directory) throws Exception {
    assertThat(warnings(directory, Map.of("leasequery.proxies", "127.0.0.9")))
        .anyMatch(text -> text.startsWith("leasequery.requestors is empty"));
  }

  private static List<String> warnings(Path directory, Map<String, String> options)
      throws Exception {
    try (SingleNodeCluster node = SingleNodeCluster.start(directory, options);
        ServerList api = new ServerList(List.of(HostPort.parse(node.apiAddress())), null)) {
      return new AdminClient(api, TIMEOUT).status().getWarningsList();
    }
  }

  @Test
  void status_duringFirstSync_showsHealthyClusterAndProgress(@TempDir Path directory)
      throws Exception {
    try (SingleNodeCluster node = SingleNodeCluster.start(directory);
        ServerList api = new ServerList(List.of(HostPort.parse(node.apiAddress())), null);
        FeedStream feed =
            FeedStream.open(api, new FeederId("kea", "a", 1), FeedOptions.DEFAULT, acked -> {})) {
      AdminClient admin = new AdminClient(api, TIMEOUT);
      await()
          .atMost(TIMEOUT)
          .until(() -> admin.status().getClusterStatus().getState() == ClusterStatus.State.HEALTHY);
      assertThat(admin.checkHealth().getClusterStatus().getReason())
          .isEqualTo("1 of 1 voter ready; one failure stops the cluster");
      assertThat(node.get("/metrics"))
          .contains("bindery_cluster_state{state=\"healthy\"} 1.0")
          .contains("bindery_cluster_member_ready{member=");

      assertThat(node.get("/readyz?verbose")).contains("[+]never-fed ok: no source has");

      feed.reportSyncProgress(() -> OptionalDouble.of(0.25));
      feed.put(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
      feed.put(exchangeWithTwoLeases());
      feed.flush();
      SourceStatus syncing =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> admin.status().getSources(0), source -> source.getSync().getLeases() == 2);
      assertThat(syncing.getFed()).isFalse();
      assertThat(syncing.getSync().getPermille()).isEqualTo(250);
      await().atMost(TIMEOUT).until(() -> node.get("/readyz?verbose").contains("is still running"));

      feed.put(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build());
      feed.flush();
      await().atMost(TIMEOUT).until(() -> !admin.status().getSources(0).hasSync());
      await().atMost(TIMEOUT).until(() -> !node.get("/readyz?verbose").contains("never-fed"));
    }
  }
}
