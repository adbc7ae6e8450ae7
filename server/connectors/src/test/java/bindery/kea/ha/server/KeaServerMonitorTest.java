package bindery.kea.ha.server;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.options.TrackingLimits;
import bindery.kea.ha.state.HaMetrics;
import bindery.kea.ha.state.KeaClock;
import bindery.tls.CapturedLog;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the log messages about the availability of an HA pair. */
class KeaServerMonitorTest {
  @Test
  void poll_lastServerStops_logsNoRecovery(@TempDir Path directory) throws Exception {
    HaMetrics metrics = new HaMetrics(new PrometheusRegistry());
    GapTracker gaps = new GapTracker(Scheduler.system());
    try (FakeKeaHaServer first = new FakeKeaHaServer();
        FakeKeaHaServer second = new FakeKeaHaServer();
        CapturedLog log = CapturedLog.of("bindery.kea.ha.server.KeaServerMonitor")) {
      first.pairWith(second);
      second.pairWith(first);
      first.setStates("load-balancing");
      second.setStates("load-balancing");
      KeaServerMonitor monitor =
          new KeaServerMonitor(
              new KeaServerPoller(
                  List.of(
                      new KeaHaClient(first.uri(), HaSecurity.INSECURE),
                      new KeaHaClient(second.uri(), HaSecurity.INSECURE)),
                  new UnsyncedServerTracker(directory),
                  Scheduler.system()),
              gaps,
              metrics,
              new KeaClock(InstantSource.system(), System::nanoTime),
              Scheduler.system(),
              TrackingLimits.DEFAULT.pollInterval());
      second.setFailing(true);
      assertThat(monitor.poll()).isTrue();
      assertThat(log.lines())
          .anyMatch(line -> line.contains("an unreachable Kea server may hold leases"));
      first.stop();
      second.stop();
      var unused = monitor.poll();
      assertThat(log.lines())
          .anyMatch(line -> line.contains("event=kea_silent"))
          .noneMatch(line -> line.contains("are reachable again"));
      second.setFailing(false);
      first.startAgain();
      second.startAgain();
      assertThat(monitor.poll()).isTrue();
      assertThat(log.lines()).anyMatch(line -> line.contains("are reachable again"));
    }
  }
}
