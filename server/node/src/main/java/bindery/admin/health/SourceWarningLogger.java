package bindery.admin.health;

import bindery.base.DaemonThreads;
import bindery.raft.Replica;
import bindery.store.StoreView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each source warning when it appears, hourly while it persists, and when it clears. A
 * flapping warning is logged at most every ten minutes, but every disconnection is logged. A
 * warning that feeders usually repair is logged only after a minute.
 */
public final class SourceWarningLogger implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceWarningLogger.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  static final Duration REPEAT_INTERVAL = Duration.ofHours(1);

  static final Duration FLAP_INTERVAL = Duration.ofMinutes(10);

  private static final Duration REPAIR_DELAY = Duration.ofMinutes(1);
  // Each start of a feeder opens a gap, and a lease can arrive before the import of its subnet.
  private static final Set<SourceWarning.Kind> REPAIRED_BY_FEEDERS =
      Set.of(
          SourceWarning.Kind.GAP, SourceWarning.Kind.UNKNOWN_LINK, SourceWarning.Kind.SUBNET_IDS);

  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("source-watch"));

  // Confined to the polling thread.
  private final Map<WarningKey, LastLogged> logged = new HashMap<>();
  private final Map<WarningKey, Long> activeSinceNanos = new HashMap<>();

  SourceWarningLogger() {}

  private record WarningKey(SourceWarning.Kind kind, List<String> sources, String subject) {
    static WarningKey of(SourceWarning warning) {
      return new WarningKey(warning.kind(), warning.sources(), warning.subject());
    }
  }

  /** When a warning was last logged, and whether it has been active since. */
  private record LastLogged(long nanos, boolean isActive) {}

  /** Starts polling. Close the logger before the replica. */
  public static SourceWarningLogger start(Replica replica) {
    SourceWarningLogger logger = new SourceWarningLogger();
    var unused =
        logger.scheduler.scheduleWithFixedDelay(
            () -> logger.poll(replica),
            POLL_INTERVAL.toMillis(),
            POLL_INTERVAL.toMillis(),
            TimeUnit.MILLISECONDS);
    return logger;
  }

  private void poll(Replica replica) {
    try (StoreView view = replica.store().view()) {
      update(SourceDiagnostics.warningsFor(view, FeederActivity.of(replica)), System.nanoTime());
    } catch (RuntimeException e) {
      LOG.warn(
          "event=source_watch_failed {}; the periodic check for source warnings failed and"
              + " will be retried; report a bug if it repeats",
          e.toString());
    }
  }

  /**
   * Logs what has changed.
   *
   * @param nanos the current monotonic time
   */
  void update(List<SourceWarning> warnings, long nanos) {
    Set<WarningKey> active = new HashSet<>();
    for (SourceWarning warning : warnings) {
      WarningKey key = WarningKey.of(warning);
      active.add(key);
      long activeNanos = nanos - activeSinceNanos.computeIfAbsent(key, unused -> nanos);
      if (REPAIRED_BY_FEEDERS.contains(warning.kind()) && activeNanos < REPAIR_DELAY.toNanos()) {
        continue;
      }
      LastLogged last = logged.get(key);
      if (last == null
          || (!last.isActive() && warning.kind() == SourceWarning.Kind.DISCONNECTED)
          || nanos - last.nanos()
              >= (last.isActive() ? REPEAT_INTERVAL : FLAP_INTERVAL).toNanos()) {
        logged.put(key, new LastLogged(nanos, true));
        LOG.warn("event=source_warning warning={} {}", warning.kind().label(), warning.text());
      }
    }
    activeSinceNanos.keySet().retainAll(active);
    logged.replaceAll((key, last) -> active.contains(key) ? last : markCleared(key, last));
    logged
        .values()
        .removeIf(last -> !last.isActive() && nanos - last.nanos() >= FLAP_INTERVAL.toNanos());
  }

  private static LastLogged markCleared(WarningKey key, LastLogged last) {
    if (last.isActive()) {
      LOG.info(
          "event=source_warning_over warning={} source={} this warning about the source has cleared{}",
          key.kind().label(),
          String.join(",", key.sources()),
          key.subject().isEmpty() ? "" : ": " + key.subject());
    }
    return new LastLogged(last.nanos(), false);
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
