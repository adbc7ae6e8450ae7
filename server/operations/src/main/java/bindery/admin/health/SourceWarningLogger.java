package bindery.admin.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each source warning when it appears, hourly while it persists, and when it clears. A
 * flapping warning is logged at most every ten minutes, but every disconnection is logged. Not
 * thread-safe.
 */
final class SourceWarningLogger {
  private static final Logger LOG = LoggerFactory.getLogger(SourceWarningLogger.class);

  static final Duration REPEAT_INTERVAL = Duration.ofHours(1);

  static final Duration FLAP_INTERVAL = Duration.ofMinutes(10);

  private final Map<SourceWarning.Key, LastLogged> logged = new HashMap<>();

  /** When a warning was last logged, and whether it has been active since. */
  private record LastLogged(long nanos, boolean isActive) {}

  /**
   * Logs what has changed.
   *
   * @param nanos the current monotonic time
   */
  void update(List<SourceWarning> warnings, long nanos) {
    Set<SourceWarning.Key> active = new HashSet<>();
    for (SourceWarning warning : warnings) {
      SourceWarning.Key key = warning.key();
      active.add(key);
      LastLogged last = logged.get(key);
      if (last == null
          || (!last.isActive() && warning.kind() == SourceWarning.Kind.DISCONNECTED)
          || nanos - last.nanos()
              >= (last.isActive() ? REPEAT_INTERVAL : FLAP_INTERVAL).toNanos()) {
        logged.put(key, new LastLogged(nanos, true));
        LOG.warn("event=source_warning warning={} {}", warning.kind().label(), warning.text());
      }
    }
    logged.replaceAll((key, last) -> active.contains(key) ? last : markCleared(key, last));
    logged
        .values()
        .removeIf(last -> !last.isActive() && nanos - last.nanos() >= FLAP_INTERVAL.toNanos());
  }

  private static LastLogged markCleared(SourceWarning.Key key, LastLogged last) {
    if (last.isActive()) {
      LOG.info(
          "event=source_warning_over warning={} source={} this warning about the source has cleared{}",
          key.kind().label(),
          String.join(",", key.sources()),
          key.subject().isEmpty() ? "" : ": " + key.subject());
    }
    return new LastLogged(last.nanos(), false);
  }
}
