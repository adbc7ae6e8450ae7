package bindery.store.history;

import bindery.model.Duid;
import bindery.store.history.LeaseTimeline.Period;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the periods of one lease that a replay has recorded again.
 *
 * <p>A resync, an import or a lagging feeder can send an old grant and its end a second time. The
 * new period lasts until the replay, but an earlier record has the same client, the same CLT and
 * the real end. Kea's release keeps the CLT, so a client that releases a lease and gets it again in
 * the same second leaves such a pair too. Unless a feeder saw the second end, the time between the
 * two ends is then unknown.
 *
 * <p>The caller passes all of the lease's records from {@link #needsRecordsFrom} on, in order, so
 * the verdict does not depend on the requested range. Times are seconds since 2000. Not
 * thread-safe.
 */
final class ReplayDetector {
  // Allows for rounding, and for the delay until the feeder sees a release.
  private static final long SAME_SECOND_SLACK = 2;
  // Bounds the memory to a few megabytes. It allows a release every five seconds for a day.
  private static final int ENDS_MAX = 20_000;
  private static final long END_BYTES = 200;
  // Bounds the work for each record. The replay of an end beyond it is unknown instead of omitted.
  private static final int LATEST_ENDS_MAX = 16;

  private final Predicate<Period> isObserved;
  private final NavigableMap<Key, End> ends =
      new TreeMap<>(
          Comparator.comparing(Key::client)
              .thenComparingLong(Key::cltt)
              .thenComparingLong(Key::recordedAt));
  // The ends that no later grant has followed yet.
  private final Deque<End> latestEnds = new ArrayDeque<>();

  /**
   * States how a timeline shows a period.
   *
   * @param unknownFrom the time from here to the period's end is unknown; {@link Long#MAX_VALUE} if
   *     none is
   */
  record Verdict(boolean isListed, long unknownFrom) {
    static final Verdict GENUINE = new Verdict(true, Long.MAX_VALUE);
    static final Verdict REPLAY = new Verdict(false, Long.MAX_VALUE);
  }

  private record Key(Duid client, long cltt, long recordedAt) {}

  /** Holds an end that a server has reported. */
  private static final class End {
    final Key key;
    final long earliest;
    final long latest;
    boolean hasLaterGrant;

    End(Key key, Period period) {
      this.key = key;
      earliest = period.certainUntil();
      latest = period.until();
    }
  }

  /** Creates a detector. {@code isObserved} tests whether a feeder saw an end as it happened. */
  ReplayDetector(Predicate<Period> isObserved) {
    this.isObserved = isObserved;
  }

  /** Returns the time of the oldest record that can show a period to be a replay. */
  static long needsRecordsFrom(Period period) {
    return period.firstSeen() - SAME_SECOND_SLACK;
  }

  /** Returns an estimate of the memory that the detector uses. */
  long heapBytes() {
    return END_BYTES * ends.size();
  }

  boolean isFull() {
    return ends.size() >= ENDS_MAX;
  }

  /** Adds the lease's next recorded period, after it was judged. */
  void add(Period period, long recordedAt) {
    for (End end : latestEnds) {
      end.hasLaterGrant = isLaterGrant(period, end.key);
    }
    latestEnds.removeIf(end -> end.hasLaterGrant);
    if (period.hasReportedEnd()) {
      End end = new End(new Key(period.binding().client(), period.cltt(), recordedAt), period);
      if (ends.putIfAbsent(end.key, end) == null) {
        latestEnds.addLast(end);
      }
      if (latestEnds.size() > LATEST_ENDS_MAX) {
        latestEnds.removeFirst();
      }
    }
  }

  // Of two clients with one CLT, the later is the one that kept the lease beyond that second.
  private boolean isLaterGrant(Period period, Key ended) {
    return period.cltt() > ended.cltt()
        || (period.cltt() == ended.cltt()
            && !period.binding().client().equals(ended.client())
            && period.until() > period.since() + SAME_SECOND_SLACK
            && isObserved.test(period));
  }

  /**
   * Judges a recorded period.
   *
   * @param isRecordedInGap whether its source had a gap when it was recorded, as during a resync
   */
  Verdict judgeEnded(Period period, BooleanSupplier isRecordedInGap) {
    if (isRevived(period)) {
      return new Verdict(true, period.since());
    }
    End first = firstEnd(period);
    if (first == null) {
      return Verdict.GENUINE;
    }
    if (first.key.cltt() > period.cltt()) {
      return new Verdict(true, first.latest + 1);
    }
    if (first.hasLaterGrant || period.until() <= first.latest) {
      return Verdict.REPLAY;
    }
    if (isObserved.test(period)) {
      return mayBeSecondGrant(period, first)
          ? Verdict.GENUINE
          : new Verdict(true, first.latest + 1);
    }
    // No replay ended this period, so the server may have got the lease back with its old CLT.
    if (!period.hasReportedEnd() && !isRecordedInGap.getAsBoolean()) {
      return new Verdict(true, first.latest + 1);
    }
    return mayBeSecondGrant(period, first) ? new Verdict(false, first.latest + 1) : Verdict.REPLAY;
  }

  /**
   * Judges the period of a stored lease. It is always listed, because routers get the lease too.
   *
   * @param isReplaying true if a feeder is replaying a journal, which may still end the lease
   */
  Verdict judgeStored(Period period, boolean isReplaying) {
    if (isRevived(period)) {
      return new Verdict(true, period.since());
    }
    End first = firstEnd(period);
    return first == null || (!isReplaying && mayBeSecondGrant(period, first))
        ? Verdict.GENUINE
        : new Verdict(true, first.latest + 1);
  }

  // Returns true if a server's older file has restored the lease after its end, and its client has
  // not been seen since. If version 0.x wrote the lease, it may not be marked as disputed. It is
  // stored with a CLT up to one second above that of the end.
  private boolean isRevived(Period period) {
    Duid client = period.binding().client();
    Map.Entry<Key, End> next = ends.ceilingEntry(new Key(client, period.cltt() - 1, 0));
    return period.cltt() + SAME_SECOND_SLACK < period.since()
        && next != null
        && next.getKey().client().equals(client)
        && next.getValue().latest <= period.since();
  }

  /** Returns the first reported end of the period's last grant, or else of a renewal of it. */
  private @Nullable End firstEnd(Period period) {
    Key from = new Key(period.binding().client(), period.cltt(), needsRecordsFrom(period));
    Map.Entry<Key, End> next = ends.ceilingEntry(from);
    if (next == null || !next.getKey().client().equals(from.client())) {
      return null;
    }
    // A higher CLT in an end before the period shows only that the server's clock was set back.
    End end = next.getValue();
    return end.key.cltt() == period.cltt() || end.latest > period.since() ? end : null;
  }

  // The period of a second grant starts at its CLT. Unlike the CLT, that start is in cluster time.
  private static boolean mayBeSecondGrant(Period period, End first) {
    return first.key.cltt() == period.cltt()
        && !first.hasLaterGrant
        && first.earliest <= period.since() + SAME_SECOND_SLACK;
  }
}
