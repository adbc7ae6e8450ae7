package bindery.kea.ha.state;

import bindery.base.Scheduler;
import bindery.feeder.ArrivalDelay;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.lease.RelayVariables;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Supplier;

/** Holds the thread-safe state that all parts of one HA connector share. */
public record HaContext(
    Scheduler scheduler,
    HaMetrics metrics,
    GapTracker gaps,
    KeaClock keaClock,
    ArrivalDelay arrivalDelay,
    CommitWaitPolicy commitWait,
    Supplier<RelayVariables> relayVariables) {

  /** Creates the state, and loads the gap of an earlier run. The caller closes {@link #gaps}. */
  public static HaContext open(
      HaOptions options,
      PrometheusRegistry registry,
      Scheduler scheduler,
      Supplier<RelayVariables> relayVariables)
      throws IOException {
    Files.createDirectories(options.stateDirectory());
    HaMetrics metrics = new HaMetrics(registry);
    KeaClock keaClock = new KeaClock(scheduler, scheduler::nanoTime);
    return new HaContext(
        scheduler,
        metrics,
        new GapTracker(options.stateDirectory(), metrics, scheduler),
        keaClock,
        new ArrivalDelay(keaClock, scheduler::nanoTime),
        new CommitWaitPolicy(options.commitWait()),
        relayVariables);
  }
}
