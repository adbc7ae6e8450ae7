package bindery.feeder;

import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Estimates how long grants take to reach a feeder, from their age on arrival. Nothing else shows a
 * backlog inside the server.
 *
 * <p>The estimate is the median of the latest grants, because single ones mislead in both
 * directions: Kea lets some updates bypass its queue, and an administrator can write a lease with
 * an old time. Ends are ignored, because they carry the time of the grant. Thread-safe.
 */
public final class ArrivalDelay {
  /** A server that has sent no grant for this long has no backlog. */
  static final Duration SAMPLE_LIFETIME = Duration.ofSeconds(5);

  private static final int SAMPLES_MAX = 63;

  private record Sample(long ageMillis, long arrivedNanos) {}

  private final InstantSource serverClock;
  private final LongSupplier nanoClock;

  @GuardedBy("this") private final Deque<Sample> samples = new ArrayDeque<>();

  public ArrivalDelay(InstantSource serverClock, LongSupplier nanoClock) {
    this.serverClock = serverClock;
    this.nanoClock = nanoClock;
  }

  /** Records an exchange that has just arrived, and returns its age if it is a grant. */
  @CanIgnoreReturnValue
  public synchronized Optional<Duration> record(Exchange exchange) {
    if (exchange.getLeasesCount() == 0
        || exchange.getLeases(0).getOperation() != LeaseUpdate.Operation.PUT) {
      return Optional.empty();
    }
    if (samples.size() == SAMPLES_MAX) {
      samples.remove();
    }
    // The grant may have been at the very end of its second.
    long ageMillis = serverClock.millis() - (exchange.getCltt() + 1) * 1_000;
    samples.add(new Sample(Math.max(0, ageMillis), nanoClock.getAsLong()));
    return Optional.of(Duration.ofMillis(Math.max(0, ageMillis)));
  }

  /** Adds the time of its ends to an exchange that just arrived, unless there is a backlog. */
  public Exchange withEndTimes(Exchange exchange) {
    return EndTimes.hasEnd(exchange) && millis() < EndTimes.DELAY_MAX.toMillis()
        ? EndTimes.stamp(exchange, serverClock.instant())
        : exchange;
  }

  /** Returns the delay, which may be up to a second too low; 0 if no grant has arrived recently. */
  public synchronized long millis() {
    long now = nanoClock.getAsLong();
    samples.removeIf(sample -> now - sample.arrivedNanos() > SAMPLE_LIFETIME.toNanos());
    long[] ages = samples.stream().mapToLong(Sample::ageMillis).sorted().toArray();
    return ages.length == 0 ? 0 : ages[(ages.length - 1) / 2];
  }
}
