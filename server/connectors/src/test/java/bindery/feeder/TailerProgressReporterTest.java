package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedTracker.EntryLocation;
import bindery.kea.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TailerProgressReporterTest {
  @Test
  void check_longResync_reportsTimeLeftUntilCaughtUp() throws Exception {
    AtomicLong nanos = new AtomicLong();
    FeedTracker tracker =
        new FeedTracker(nanos::get, (lines, lease, why) -> {}, (lines, why) -> {});
    TailerState state = new TailerState();
    List<String> reports = new ArrayList<>();
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()))) {
      AdminClient admin = new AdminClient(servers, Duration.ofSeconds(10));
      TailerProgressReporter reporter =
          new TailerProgressReporter(tracker, state, admin, reports::add, nanos::get);
      state.beginResync(1_000, 100);
      reporter.check();
      tracker.recordMalformed(new LineRange("f", 1, 400, 400), EntryLocation.NONE);
      state.setUnreadBytes(750);

      for (int seconds = 1; seconds <= 90; seconds++) {
        nanos.addAndGet(1_000_000_000L);
        state.setCaughtUp(seconds > 45);
        reporter.check();
      }
    }

    assertThat(reports)
        .filteredOn(line -> line.startsWith("resync"))
        .containsExactly("resync progress: 300 lines, 10/s, 25%, 1m 30s left");
  }
}
