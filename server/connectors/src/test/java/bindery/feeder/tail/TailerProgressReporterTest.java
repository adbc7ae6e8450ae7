package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.base.TestSchedulers;
import bindery.feeder.EntryCounter;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeederRuntime;
import bindery.feeder.TestRuntimes;
import bindery.kea.FakeCluster;
import bindery.tls.CapturedLog;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TailerProgressReporterTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Scheduler scheduler = TestSchedulers.withNanoTime(nanos::get);
  private final EntryCounter counter =
      new EntryCounter((lines, lease, why) -> {}, (lines, why) -> {});
  private final TailerState state = new TailerState();
  private final List<String> reports = new ArrayList<>();

  @Test
  void check_longResync_reportsTimeLeftUntilCaughtUp() throws Exception {
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()))) {
      FeederRuntime runtime = TestRuntimes.create("kea1", "kea-csv", servers, scheduler);
      TailerProgressReporter reporter =
          new TailerProgressReporter(runtime, counter, state, reports::add);
      runtime.coverage().resyncs().begin();
      state.beginResync(1_000, 100);
      reporter.check();
      counter.recordMalformed(new LineRange("f", 1, 400, 400));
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

  @Test
  void check_slowImportOfLinks_warnsOnlyIfTheClusterFails() throws Exception {
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        CapturedLog log = new CapturedLog(TailerProgressReporter.class)) {
      FeederRuntime runtime = TestRuntimes.create("kea1", "kea-csv", servers, scheduler);
      TailerProgressReporter reporter =
          new TailerProgressReporter(runtime, counter, state, reports::add);
      runtime.stopSignal().beginPreparing();
      checkAfterTenSeconds(reporter);
      checkAfterTenSeconds(reporter);
      assertThat(log.lines()).isEmpty();
      assertThat(reports).singleElement().asString().contains("links are imported");

      cluster.refuse(Status.PERMISSION_DENIED);
      checkAfterTenSeconds(reporter);
      runtime.stopSignal().endWaiting();
      checkAfterTenSeconds(reporter);

      assertThat(log.lines())
          .satisfiesExactly(
              line -> assertThat(line).startsWith("WARN event=feed_waits"),
              line -> assertThat(line).startsWith("INFO event=feed_goes_on"));
    }
  }

  private void checkAfterTenSeconds(TailerProgressReporter reporter) throws InterruptedException {
    nanos.addAndGet(Duration.ofSeconds(10).toNanos());
    reporter.check();
  }
}
