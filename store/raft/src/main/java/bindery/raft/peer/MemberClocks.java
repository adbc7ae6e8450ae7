package bindery.raft.peer;

import bindery.base.Quorum;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Computes the cluster's time as the lower median of this node's wall clock and those of the
 * members seen within 10 s. One wrong clock has no effect; of two that differ, the slower counts,
 * so a lease expires late rather than early. The cost is that if only two members are up and one
 * clock is far behind, cluster time stalls until that clock is corrected.
 *
 * <p>Each heartbeat reply carries the member's clock, which is attributed to the middle of the
 * round trip (error at most 1 s). The reading then advances with this node's monotonic clock, so a
 * step of the local wall clock changes only one value.
 *
 * <p>A node that reaches no majority uses the last majority's readings; it cannot commit anyway. A
 * node that has not reached a majority since startup does not know the time and proposes nothing.
 *
 * <p>Thread-safe. Holds one reading per member.
 */
public final class MemberClocks implements InstantSource {
  private static final long READING_AGE_NANOS_MAX = Duration.ofSeconds(10).toNanos();
  private static final long ROUND_TRIP_NANOS_MAX = Duration.ofSeconds(2).toNanos();
  // The end of the year 9999. Readings are clamped to it so that sums cannot overflow.
  private static final long WALL_MILLIS_MAX = 253_402_300_799_999L;

  private final InstantSource localClock;
  private final LongSupplier nanoTime;
  private final Supplier<List<String>> otherMembers;
  private final Map<String, Reading> readings = new ConcurrentHashMap<>();

  private record Reading(long wallMillis, long nanos) {
    long at(long now) {
      return wallMillis + TimeUnit.NANOSECONDS.toMillis(now - nanos);
    }

    boolean isFresh(long now) {
      return now - nanos <= READING_AGE_NANOS_MAX;
    }
  }

  public MemberClocks(
      InstantSource localClock, LongSupplier nanoTime, Supplier<List<String>> otherMembers) {
    this.localClock = localClock;
    this.nanoTime = nanoTime;
    this.otherMembers = otherMembers;
  }

  /**
   * Records a member's clock, unless the round trip took more than 2 s.
   *
   * @param wallMillis the member's clock, in epoch milliseconds
   * @param sentNanos when the request was sent, on the monotonic clock
   */
  public void recordReading(String member, long wallMillis, long sentNanos, long receivedNanos) {
    readings.keySet().retainAll(otherMembers.get());
    long roundTripNanos = receivedNanos - sentNanos;
    if (roundTripNanos >= 0 && roundTripNanos <= ROUND_TRIP_NANOS_MAX) {
      long wall = Math.max(-WALL_MILLIS_MAX, Math.min(WALL_MILLIS_MAX, wallMillis));
      readings.put(member, new Reading(wall, sentNanos + roundTripNanos / 2));
    }
  }

  /** Returns whether a majority of the clocks, counting this node's, was read since startup. */
  public boolean isKnown() {
    List<String> names = otherMembers.get();
    return 1 + names.stream().filter(readings::containsKey).count() >= majority(names);
  }

  private static int majority(List<String> names) {
    return Quorum.of(names.size() + 1);
  }

  /** Returns the median in epoch milliseconds. It can decrease; see {@code LeaderClock}. */
  @Override
  public long millis() {
    return median(localClock.millis(), nanoTime.getAsLong());
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  private long median(long localMillis, long now) {
    List<String> names = otherMembers.get();
    List<Reading> newestFirst = new ArrayList<>();
    for (String name : names) {
      Reading reading = readings.get(name);
      if (reading != null) {
        newestFirst.add(reading);
      }
    }
    newestFirst.sort((one, other) -> Long.compare(now - one.nanos(), now - other.nanos()));
    long fresh = newestFirst.stream().filter(reading -> reading.isFresh(now)).count();
    int counted = (int) Math.min(newestFirst.size(), Math.max(fresh, majority(names) - 1));
    long[] clocks = new long[counted + 1];
    clocks[0] = localMillis;
    for (int i = 0; i < counted; i++) {
      clocks[i + 1] = newestFirst.get(i).at(now);
    }
    return LowerMedian.of(clocks);
  }

  /** Returns whether a majority of the clocks, this node's included, was read within 10 s. */
  public boolean hasRecentMajority() {
    return hasRecentMajority(nanoTime.getAsLong());
  }

  private boolean hasRecentMajority(long now) {
    List<String> names = otherMembers.get();
    int recent = 1;
    for (String name : names) {
      Reading reading = readings.get(name);
      if (reading != null && reading.isFresh(now)) {
        recent++;
      }
    }
    return recent >= majority(names);
  }

  /**
   * Returns this node's clock minus the median; positive if it is ahead. Returns 0 if this node is
   * alone or has not reached a majority within 10 s.
   */
  public long offsetMillis() {
    long now = nanoTime.getAsLong();
    long localMillis = localClock.millis();
    return hasRecentMajority(now) ? localMillis - median(localMillis, now) : 0;
  }

  /** Returns a member's clock minus the median, or empty if it was not read within 10 s. */
  public OptionalLong offsetMillis(String member) {
    long now = nanoTime.getAsLong();
    Reading reading = readings.get(member);
    return reading == null || !reading.isFresh(now)
        ? OptionalLong.empty()
        : OptionalLong.of(reading.at(now) - median(localClock.millis(), now));
  }

  public long localMillis() {
    return localClock.millis();
  }
}
