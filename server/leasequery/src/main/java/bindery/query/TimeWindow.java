package bindery.query;

import java.util.OptionalLong;

/**
 * Restricts a query to bindings that last changed within a time range (RFC 7653 6.3.2, 6.3.3). Both
 * bounds are inclusive, in seconds since 2000.
 */
record TimeWindow(long first, long last) {
  static TimeWindow of(OptionalLong start, OptionalLong end) {
    return new TimeWindow(start.orElse(Long.MIN_VALUE), end.orElse(Long.MAX_VALUE));
  }

  /**
   * Returns true if there is a start time, which implies that the requestor knows the earlier
   * state.
   */
  boolean hasStart() {
    return first != Long.MIN_VALUE;
  }

  boolean isUnbounded() {
    return first == Long.MIN_VALUE && last == Long.MAX_VALUE;
  }

  boolean contains(long time) {
    return time >= first && time <= last;
  }
}
