package bindery.store.model;

import bindery.log.v1.FeederOrBuilder;
import bindery.log.v1.SourceOrBuilder;
import bindery.model.DhcpTime;

/**
 * Represents a point in cluster time, in milliseconds since 1970, as the log and the {@code meta}
 * rows store it. It is a separate type, allocated once per entry, so that it cannot be confused
 * with lease times, which in this package are plain {@code long} seconds since 2000 ({@link
 * DhcpTime}).
 */
public record ClusterTime(long unixMillis) {
  /** A smaller step back is jitter between clocks. A larger one means that time was set back. */
  public static final long REWIND_MILLIS_MIN = 60_000;

  /**
   * A clock that changes by more has been set. A running cluster logs an entry every 10 s, and a
   * feeder gives up on a batch after 30 s. Part of the replicated rules.
   */
  public static final long STEP_MILLIS = 45_000;

  /** Converts from seconds since 2000. */
  public static ClusterTime ofSecond(long second) {
    return ofUnixSeconds(DhcpTime.toUnixSeconds(second));
  }

  public static ClusterTime ofUnixSeconds(long seconds) {
    return new ClusterTime(1_000 * seconds);
  }

  public static ClusterTime ofLastItem(SourceOrBuilder source) {
    return new ClusterTime(source.getLastItemMillis());
  }

  public static ClusterTime ofLastItem(FeederOrBuilder feeder) {
    return new ClusterTime(feeder.getLastItemMillis());
  }

  /** Returns seconds since 1970, the unit of gaps and coverage. */
  public long unixSeconds() {
    return unixMillis / 1_000;
  }

  /** Returns seconds since 2000, rounded down. */
  public long second() {
    return DhcpTime.ofUnixMillis(unixMillis);
  }

  public long millisSince(long earlierUnixMillis) {
    return unixMillis - earlierUnixMillis;
  }
}
