package bindery.feed.item;

import bindery.model.DhcpTime;
import bindery.v1.RejectReason;

/** Checks that a timestamp is in the storable range, 2000-01-01 to 2136-02-07 (RFC 7653 2). */
final class TimestampRange {
  static final long MIN = DhcpTime.EPOCH_UNIX_SECONDS;

  /** In Unix seconds; one more would be read as infinity. */
  static final long MAX = DhcpTime.EPOCH_UNIX_SECONDS + DhcpTime.INFINITY - 1;

  private TimestampRange() {}

  static boolean contains(long unixSeconds) {
    return unixSeconds >= MIN && unixSeconds <= MAX;
  }

  static long check(long unixSeconds, String field) throws InvalidItemException {
    if (!contains(unixSeconds)) {
      throw outOfRange(unixSeconds, field);
    }
    return unixSeconds;
  }

  static InvalidItemException outOfRange(long unixSeconds, String field) {
    return new InvalidItemException(
        RejectReason.BAD_INSTANT,
        "%s %s is out of range (expected seconds since 1970, %s..%s)"
            .formatted(field, Long.toUnsignedString(unixSeconds), MIN, MAX));
  }
}
