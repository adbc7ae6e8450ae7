package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.ServerList;
import bindery.feeder.ArrivalDelay;
import bindery.feeder.FeedOptions;
import bindery.kea.FakeCluster;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate.Operation;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that rechecks stop when a server fails. */
class LeaseRecheckerTest {
  private static final int LEASES = 10;
  private static final long CLTT = 1_800_000_000;

  @TempDir private Path directory = Path.of("");

  private final AtomicLong nanos = new AtomicLong();

  private static LeaseKey key(int number) {
    return LeaseKey.ofAddress(Ipv6Address.parse(FakeKeaHaServer.address(number)));
  }

  private static Exchange end(int number) {
    return Exchange.newBuilder()
        .setCltt(CLTT)
        .addLeases(LeaseRollbackDetector.toLeaseUpdate(key(number)).setOperation(Operation.END))
        .build();
  }

  private HaOptions options(FakeKeaHaServer kea) {
    return HaConnectorFixture.options(
        directory, List.of(kea.uri()), HaConnectorFixture.LONG_INTERVAL, Optional.empty());
  }

  // Each query to a partitioned server would block all other work for 20 s.
  @Test
  void run_serverFails_skipsRemainingLeasesAndOpensGap() throws Exception {
    HaMetrics metrics = new HaMetrics(new PrometheusRegistry());
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        FakeKeaHaServer kea = new FakeKeaHaServer();
        GapTracker gaps = new GapTracker(directory, metrics, Scheduler.SYSTEM);
        LeaseTrackers trackers =
            LeaseTrackers.open(options(kea), TrackingLimits.DEFAULT, gaps, metrics, nanos::get);
        HaFeed feed =
            new HaFeed(
                servers,
                options(kea),
                FeedOptions.DEFAULT,
                gaps,
                new ArrivalDelay(InstantSource.system(), nanos::get),
                new CommitWaitPolicy(CommitWait.AUTO),
                () -> {},
                failure -> {})) {
      LeaseRollbackDetector rollbackDetector = trackers.rollbackDetector();
      kea.addLease(0);
      HaSecurity security = new HaSecurity(null, Optional.empty(), null, Optional.empty());
      KeaServerPoller poller =
          new KeaServerPoller(
              List.of(new KeaHaClient(kea.uri(), security)),
              trackers.unsyncedServers(),
              Scheduler.SYSTEM);
      for (int number = 0; number < LEASES; number++) {
        rollbackDetector.recordStale(key(number), CLTT);
        assertThat(rollbackDetector.addStaleEnd(end(LEASES + number))).isTrue();
      }
      nanos.addAndGet(LeaseRollbackDetector.PROPAGATION_DELAY_MAX.toNanos());
      KeaServerPoller.PollResult pollResult = poller.poll();
      assertThat(pollResult.incompleteReasons()).isEmpty();
      kea.setFailing(true);
      int before = kea.commands.size();
      new LeaseRechecker(trackers, feed, gaps, metrics, InstantSource.system()).run(pollResult);
      assertThat(kea.commands.subList(before, kea.commands.size()))
          .containsExactly("lease6-get", "lease6-get-page");
      assertThat(gaps.currentGap()).isPresent();
    }
  }
}
