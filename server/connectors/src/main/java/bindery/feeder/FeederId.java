package bindery.feeder;

import java.util.OptionalLong;

/**
 * Identifies a feeder session by source, feeder name and epoch.
 *
 * @param source the DHCPv6 server or HA set that owns the bindings: 1..64 characters of {@code
 *     [A-Za-z0-9._-]}
 * @param feeder the feeding program, with the same syntax
 * @param epoch at least 1. Reuse it to resume, or raise it to start over; a feeder that cannot
 *     resume can use {@link System#currentTimeMillis}
 * @param instance identifies this run of a feeder that waits for its name; 0 to displace any other
 *     session
 * @param replacesInstance the instance whose session this feeder displaces even if it is active
 */
public record FeederId(
    String source, String feeder, long epoch, long instance, OptionalLong replacesInstance) {
  public FeederId(String source, String feeder, long epoch) {
    this(source, feeder, epoch, 0);
  }

  public FeederId(String source, String feeder, long epoch, long instance) {
    this(source, feeder, epoch, instance, OptionalLong.empty());
  }

  @Override
  public String toString() {
    return source + "/" + feeder + " epoch " + epoch;
  }
}
