package bindery.kea.ha.state;

import bindery.base.Scheduler;
import bindery.feeder.ArrivalDelay;
import bindery.feeder.CoverageState;
import bindery.feeder.GapTracker;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.lease.RelayVariables;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;

/** Holds the state that all parts of one HA feeder share. */
public record HaContext(
    Scheduler scheduler,
    CoverageState coverage,
    HaMetrics metrics,
    KeaClock keaClock,
    ArrivalDelay arrivalDelay,
    CommitWaitPolicy commitWait,
    RefusedPassword refusedPassword,
    Supplier<RelayVariables> relayVariables) {
  public static HaContext create(
      HaOptions options,
      CoverageState coverage,
      PrometheusRegistry registry,
      KeaClock keaClock,
      Scheduler scheduler,
      Supplier<RelayVariables> relayVariables) {
    return new HaContext(
        scheduler,
        coverage,
        new HaMetrics(registry),
        keaClock,
        new ArrivalDelay(keaClock, scheduler::nanoTime),
        new CommitWaitPolicy(options.commitWait()),
        new RefusedPassword(scheduler::nanoTime),
        relayVariables);
  }

  public GapTracker gaps() {
    return coverage.gaps();
  }
}
