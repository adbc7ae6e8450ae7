package bindery.raft.propose;

import bindery.base.Member;
import bindery.raft.model.LogPositions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much work the leader may have in the log that a replica has not applied yet. A query
 * waits until its node has applied what was committed, so this bounds the wait of queries.
 *
 * <p>The bound is a window of bytes: the recent rate of the feed times {@link #APPLY_DELAY}. While
 * entries are applied sooner than that, rate and window grow together; when they take longer, both
 * shrink. So the window follows the speed of the machines without being configured.
 *
 * <p>The window applies to the leader, to the best follower, and to every other follower that
 * {@linkplain FollowerQuota#keepsUp keeps up}. A follower that returns from far behind does not
 * stop the feed, but slows it until the follower is within the window again.
 *
 * <p>Covers one period of leadership. Times are {@link System#nanoTime}. Not thread-safe.
 */
final class ProposalQuota {
  /** How long an admitted entry should take until every counted replica has applied it. */
  static final Duration APPLY_DELAY = Duration.ofMillis(200);

  /** How long the speed of followers is measured before one is found too slow. */
  static final Duration PERIOD = Duration.ofSeconds(5);

  // A full batch of a feeder fits.
  static final long WINDOW_BYTES_MIN = 128 << 10;
  private static final long WINDOW_BYTES_MAX = 8 << 20;
  private static final double RATE_NANOS = 1e9;

  private final LogPositions positions;
  private final Map<String, FollowerQuota> followers = new HashMap<>();
  private Set<String> voters = Set.of();
  private long inFlightBytes;
  private double recentBytes; // admitted, decaying over RATE_NANOS
  private long updatedNanos;

  private long periodStartNanos;
  private long periodStartPosition;
  private long periodBusyNanos;

  ProposalQuota(long appliedIndex, long now) {
    positions = new LogPositions(appliedIndex);
    updatedNanos = now;
    periodStartNanos = now;
  }

  /**
   * Sets the other members. A learner is paced like any follower, but never counts as the best
   * follower, which is the most up-to-date voter.
   */
  void setFollowers(List<Member> members) {
    followers.keySet().retainAll(members.stream().map(Member::name).toList());
    members.forEach(
        member -> followers.computeIfAbsent(member.name(), name -> new FollowerQuota(positions)));
    voters =
        members.stream()
            .filter(member -> !member.isLearner())
            .map(Member::name)
            .collect(Collectors.toSet());
  }

  /** Returns whether another proposal may be appended, whatever its size. */
  boolean hasCapacity(long now) {
    advance(now);
    FollowerQuota best = best();
    boolean hasCapacity = inFlightBytes < window(best == null ? 0 : best.roundTripNanos());
    for (FollowerQuota follower : followers.values()) {
      if (follower == best || follower.keepsUp(now)) {
        hasCapacity &= head() < follower.limit(window(follower));
      } else {
        follower.ignoreUpTo(head());
      }
    }
    return hasCapacity;
  }

  void acquire(long bytes, long now) {
    advance(now);
    inFlightBytes += bytes;
    recentBytes += (double) bytes;
  }

  /** Records that the leader has applied a proposal, at or before {@code index}. */
  void applied(long bytes, long index, long now) {
    release(bytes, now);
    positions.add(index, bytes);
  }

  void release(long bytes, long now) {
    advance(now);
    inFlightBytes -= bytes;
  }

  /**
   * Returns whether the follower should be polled: its position is unknown, or its last reported
   * position is more than half a window behind.
   */
  boolean needsReport(String name) {
    FollowerQuota follower = followers.get(name);
    return follower != null
        && (!follower.isAvailable() || head() - follower.position() > window(follower) / 2);
  }

  void report(String name, long appliedIndex, long roundTripNanos, long now) {
    FollowerQuota follower = followers.get(name);
    if (follower != null) {
      follower.report(appliedIndex, roundTripNanos, head() + window(follower), now);
    }
    advance(now);
  }

  void reportUnavailable(String name) {
    FollowerQuota follower = followers.get(name);
    if (follower != null) {
      follower.reportUnavailable();
    }
  }

  /** Returns the followers that the leader does not wait for because they are persistently slow. */
  Set<String> tooSlow(long now) {
    advance(now);
    FollowerQuota best = best();
    return followers.entrySet().stream()
        .filter(follower -> follower.getValue().isTooSlow() && follower.getValue() != best)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private long head() {
    return positions.end() + inFlightBytes;
  }

  private @Nullable FollowerQuota best() {
    return voters.stream()
        .map(followers::get)
        .filter(follower -> follower != null && follower.isAvailable())
        .max(
            Comparator.comparingLong(FollowerQuota::appliedIndex)
                .thenComparing(follower -> !follower.isTooSlow()))
        .orElse(null);
  }

  // One round trip commits the entry, one ends the poll in flight, and one brings the new report.
  private long window(FollowerQuota follower) {
    return window(3 * follower.roundTripNanos());
  }

  private long window(long networkNanos) {
    long bytes =
        (long) (recentBytes * (double) (APPLY_DELAY.toNanos() + networkNanos) / RATE_NANOS);
    return Math.max(WINDOW_BYTES_MIN, Math.min(WINDOW_BYTES_MAX, bytes));
  }

  private void advance(long now) {
    long elapsed = now - updatedNanos;
    updatedNanos = now;
    recentBytes *= Math.exp(-(double) elapsed / RATE_NANOS);
    if (inFlightBytes > 0) {
      periodBusyNanos += elapsed;
    }
    long periodNanos = now - periodStartNanos;
    if (periodNanos >= PERIOD.toNanos()) {
      // Only busy time counts: the rest was spent waiting for a follower or for the feed.
      double capacity =
          (double) (positions.end() - periodStartPosition) / (double) Math.max(1, periodBusyNanos);
      followers.values().forEach(follower -> follower.endPeriod(periodNanos, capacity));
      periodStartNanos = now;
      periodStartPosition = positions.end();
      periodBusyNanos = 0;
    }
  }
}
