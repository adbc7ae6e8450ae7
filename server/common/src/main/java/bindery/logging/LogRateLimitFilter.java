package bindery.logging;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.util.Map.entry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits repeated log lines in every program, so that code can log each occurrence of a problem.
 *
 * <p>A WARN or ERROR statement writes at most {@value #LINES_PER_MINUTE} lines a minute. The events
 * in {@link #EVENT_LIMITS} have a further limit, also at the level INFO. Each statement is counted
 * separately, so it cannot hide another statement of the same event. The next WARN or ERROR line
 * that passes is preceded by the number of those that were dropped. Audit lines and a command's
 * status lines are never limited.
 *
 * <p>A listed event with the field {@code times={}} gets the number of its occurrences since its
 * last line in that argument instead. This needs a statement with at least three arguments, because
 * Logback passes a copy of fewer.
 *
 * <p>A dropped line is not formatted. Where clients control the rate, pass objects as arguments
 * rather than building text. Keeps the {@value #COUNTERS_MAX} most recently used counters.
 * Thread-safe.
 */
public final class LogRateLimitFilter extends TurboFilter {
  static final int LINES_PER_MINUTE = 20;

  private static final int COUNTERS_MAX = 1_000;
  private static final Set<String> UNLIMITED_LOGGERS =
      Set.of("bindery.audit", JsonLog.MESSAGE_LOGGER);
  private static final Limit STATEMENT_LIMIT = Limit.of(LINES_PER_MINUTE, ofMinutes(1));
  private static final Limit TASK_LIMIT = Limit.of(1, ofMinutes(1));

  // Mostly problems that last, and that each retry, query or lease would report again.
  private static final Map<String, Limit> EVENT_LIMITS =
      Map.ofEntries(
          entry("addresses_without_route", Limit.of(1, ofHours(1))),
          entry("answer_withheld", Limit.of(1, ofMinutes(1), 0)), // for each reason
          entry("delegations_partly", Limit.of(1, ofMinutes(10))),
          entry("emptied_file_left", Limit.of(1, ofHours(1), 0)), // for each file
          entry("feed_part_ignored", Limit.of(3, ofMinutes(10), 0)), // for each source
          entry("feed_tried_again", Limit.of(1, ofMinutes(1))),
          entry("import_kept", Limit.of(1, ofMinutes(10))),
          entry("interfaces_unreadable", Limit.of(1, ofMinutes(1))),
          entry("kea_check_not_reported", Limit.of(1, ofHours(1))),
          entry("kea_grants_unreadable", Limit.of(1, ofHours(1))),
          entry("kea_lease_back", STATEMENT_LIMIT),
          entry("kea_state_unwritten", Limit.of(1, ofHours(1))),
          entry("kea_variable_ignored", Limit.of(1, ofMinutes(10), 0)), // each variable or lease
          entry("lease_file_missing", Limit.of(1, ofMinutes(10))),
          entry("leasequery_waiting", Limit.of(1, ofHours(1))),
          entry("local_user_refused", Limit.of(1, ofMinutes(1), 0)), // for each user and port
          entry("lookup_refused", STATEMENT_LIMIT),
          entry("position_not_saved", Limit.of(1, ofMinutes(10))),
          entry("probes_failed", Limit.of(1, ofMinutes(10))),
          entry("resync_incomplete", Limit.of(1, ofMinutes(10))),
          entry("route_monitor_failed", Limit.of(1, ofHours(1))),
          entry("route_unreadable", Limit.of(1, ofHours(1))),
          entry("routes_refused", Limit.of(5, ofMinutes(10))),
          entry("row_warning", Limit.of(10, ofMinutes(10))),
          entry("tls_refused", Limit.of(1, ofMinutes(1), 0, 1, 4)), // each port, address and reason
          entry("too_many_link_addresses", Limit.of(1, ofMinutes(10))),
          entry("viewer_leasequery", Limit.of(1, ofHours(1), 1)), // for each certificate
          entry("watchdog_not_notified", Limit.of(1, ofMinutes(1))));

  /**
   * The number of lines in a period.
   *
   * @param subject the indexes of the arguments whose values are counted separately
   */
  private record Limit(int lines, Duration period, List<Integer> subject) {
    static Limit of(int lines, Duration period, Integer... subject) {
      return new Limit(lines, period, List.of(subject));
    }
  }

  private final LongSupplier nanoClock;

  @GuardedBy("this") private final Map<List<?>, Counter> counters =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<List<?>, Counter> eldest) {
          return size() > COUNTERS_MAX;
        }
      };

  public LogRateLimitFilter(LongSupplier nanoClock) {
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
    if (pattern == null
        || !level.isGreaterOrEqual(logger.getEffectiveLevel())
        || UNLIMITED_LOGGERS.contains(logger.getName())) {
      return FilterReply.NEUTRAL;
    }
    boolean isWarning = level.isGreaterOrEqual(Level.WARN);
    if (!isWarning && !EVENT_LIMITS.containsKey(eventOf(pattern))) {
      return FilterReply.NEUTRAL;
    }
    long dropped =
        admit(
            List.of(logger, level, pattern),
            pattern,
            arguments == null ? new Object[0] : arguments);
    if (dropped > 0 && isWarning) {
      logger.warn(
          "event=repeats_left_out count={} of=\"{}\" this many repeats of the quoted"
              + " message were not logged because of the rate limit",
          dropped,
          pattern);
    }
    return dropped < 0 ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  /** Counts a line. Returns -1 to drop it, or else the number of lines dropped before it. */
  private synchronized long admit(List<?> statementKey, String pattern, Object[] arguments) {
    long now = nanoClock.getAsLong();
    Counter statement = counter(statementKey, STATEMENT_LIMIT);
    if (statement.drops(now)) {
      return -1;
    }
    Counter subject = findSubjectCounter(statementKey, pattern, arguments);
    if (subject == null) {
      return statement.add(now);
    }
    if (subject.drops(now)) {
      return -1;
    }
    int field = pattern.indexOf(" times={}");
    if (field < 0 || arguments.length == 0) {
      return statement.add(now) + subject.add(now);
    }
    int index = pattern.substring(0, field).split("\\{}", -1).length - 1;
    arguments[index] = subject.add(now) + 1;
    return statement.add(now);
  }

  @GuardedBy("this") private @Nullable Counter findSubjectCounter(
      List<?> statementKey, String pattern, Object[] arguments) {
    // BackgroundRunner's summary is "task=NAME CLASS: MESSAGE", and the message may vary. It is the
    // first argument, or part of a line that the JDK's log has already formatted.
    String summary = arguments.length > 0 && arguments[0] instanceof String text ? text : pattern;
    if (summary.startsWith("task=") || summary.startsWith("event=task_failed ")) {
      return counter(List.of(summary.split(":", 2)[0]), TASK_LIMIT);
    }
    Limit limit = EVENT_LIMITS.get(eventOf(pattern));
    if (limit == null) {
      return null;
    }
    List<Object> key = new ArrayList<>(List.of(statementKey));
    for (int index : limit.subject()) {
      key.add(index < arguments.length ? String.valueOf(arguments[index]) : "");
    }
    return counter(key, limit);
  }

  @GuardedBy("this") private Counter counter(List<?> key, Limit limit) {
    return counters.computeIfAbsent(key, unused -> new Counter(limit));
  }

  private static String eventOf(String pattern) {
    int end = pattern.indexOf(' ');
    return pattern.startsWith("event=") && end > 0 ? pattern.substring("event=".length(), end) : "";
  }

  /** Counts the lines of a period, which begins with its first line. */
  private static final class Counter {
    private final Limit limit;
    private long startNanos;
    private int written;
    private long dropped;

    Counter(Limit limit) {
      this.limit = limit;
    }

    /** Returns true, and counts the line as dropped, if the limit is reached. */
    boolean drops(long nowNanos) {
      if (nowNanos - startNanos >= limit.period().toNanos()) {
        written = 0;
      }
      if (written < limit.lines()) {
        return false;
      }
      dropped++;
      return true;
    }

    /** Counts a written line, and returns the number dropped since the previous one. */
    long add(long nowNanos) {
      if (written++ == 0) {
        startNanos = nowNanos;
      }
      long before = dropped;
      dropped = 0;
      return before;
    }
  }
}
