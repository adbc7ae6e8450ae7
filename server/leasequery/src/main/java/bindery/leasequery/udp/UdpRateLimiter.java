package bindery.leasequery.udp;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the datagrams that each requestor address may send per second (U-15). Not thread-safe.
 *
 * <p>To bound memory, it tracks at most {@value #REQUESTORS_MAX} addresses per second and rejects
 * further ones.
 */
final class UdpRateLimiter {
  static final int REQUESTORS_MAX = 10_000;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int maxPerSecond;
  private final LongSupplier nanoClock;
  private final Map<InetAddress, Integer> counts = new HashMap<>();
  private long windowStartNanos;

  UdpRateLimiter(int maxPerSecond, LongSupplier nanoClock) {
    this.maxPerSecond = maxPerSecond;
    this.nanoClock = nanoClock;
    windowStartNanos = nanoClock.getAsLong();
  }

  boolean tryAcquire(InetAddress requestor) {
    long now = nanoClock.getAsLong();
    if (now - windowStartNanos >= SECOND_NANOS) {
      windowStartNanos = now;
      counts.clear();
    }
    if (counts.size() >= REQUESTORS_MAX && !counts.containsKey(requestor)) {
      return false;
    }
    return counts.merge(requestor, 1, Integer::sum) <= maxPerSecond;
  }
}
