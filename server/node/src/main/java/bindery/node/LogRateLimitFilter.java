package bindery.node;

import bindery.model.LineLimit;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits each log statement to {@value #LINES_PER_WINDOW} WARN or ERROR lines per minute. A
 * statement is identified by its logger and pattern. The number of suppressed lines is logged with
 * the next admitted one. Tracks the {@value #CALL_SITES_MAX} most recently used statements.
 * Thread-safe.
 */
final class LogRateLimitFilter extends TurboFilter {
  static final int LINES_PER_WINDOW = 20;
  static final int CALL_SITES_MAX = 1_000;

  private static final Duration WINDOW = Duration.ofMinutes(1);

  private final LongSupplier nanoClock;

  @GuardedBy("limits") private final Map<CallSite, LineLimit> limits =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<CallSite, LineLimit> eldest) {
          return size() > CALL_SITES_MAX;
        }
      };

  private record CallSite(String logger, String pattern) {}

  LogRateLimitFilter(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    // A null pattern means that the caller only checks whether the level is enabled.
    if (pattern == null || !level.isGreaterOrEqual(Level.WARN)) {
      return FilterReply.NEUTRAL;
    }
    LineLimit limit;
    synchronized (limits) {
      limit =
          limits.computeIfAbsent(
              new CallSite(logger.getName(), pattern),
              unused -> new LineLimit(LINES_PER_WINDOW, WINDOW, nanoClock));
    }
    if (!limit.admits()) {
      return FilterReply.DENY;
    }
    long suppressed = limit.takeLeftOut();
    if (suppressed > 0) {
      logger.warn(
          "event=repeats_left_out count={} of=\"{}\" this many repeats of the quoted"
              + " message were not logged because of the rate limit",
          suppressed,
          pattern);
    }
    return FilterReply.NEUTRAL;
  }
}
