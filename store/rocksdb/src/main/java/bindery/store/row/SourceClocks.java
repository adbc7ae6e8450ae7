package bindery.store.row;

import bindery.log.v1.ClockJump;
import bindery.log.v1.ClockJump.Verdict;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.model.ServerClock;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Converts the times of leases from their servers' clocks to cluster time, so that each server's
 * clock decides which of its leases are live.
 *
 * <p>The store keeps the times as the server sent them, so a wrong offset leaves no trace. After a
 * step of cluster time, a server's clock has either made the same step, as in an outage, or not.
 * Until its feeder reports which, the later reading is used, and an expiry that depends on the
 * choice is uncertain.
 *
 * <p>A source that reports no clock is taken to have cluster time, unless the other sources put a
 * jump of cluster time in doubt. Immutable. Times are seconds since 2000.
 */
public final class SourceClocks {
  /** Every server has cluster time. */
  public static final SourceClocks NONE =
      new SourceClocks(List.of(), ClockJump.getDefaultInstance(), 0);

  // A smaller offset may be only the delivery time, and is not worth converting every row.
  private static final long OFFSET_SECONDS_MIN = 5;
  private static final long STEP_SECONDS = ClusterTime.STEP_MILLIS / 1_000;

  private final Map<Integer, Offset> offsets = new HashMap<>();
  private final Verdict verdict;
  private final boolean hasOffset;
  // The offset of all sources; 0 if they differ, or one is uncertain.
  private final long commonOffset;
  private final long uncertainSeconds;
  private final long lastStepMillis;

  /** The bounds of how many seconds a server's clock is ahead of cluster time. */
  private record Offset(long least, long most) {
    static final Offset ZERO = new Offset(0, 0);

    /** A lease of two servers is live while either says so. */
    Offset slower(Offset other) {
      return new Offset(Math.min(least, other.least), Math.min(most, other.most));
    }
  }

  /** Derives the clocks for a reader that is {@code unloggedMillis} ahead of the last entry. */
  public SourceClocks(List<Source> sources, ClockJump jump, long unloggedMillis) {
    long unloggedStep = unloggedMillis > ClusterTime.STEP_MILLIS ? unloggedMillis : 0;
    long jumpMillis = jump.getHoldMillis() > 0 ? jump.getAheadMillis() : 0;
    boolean isReported = false;
    boolean isContradicted = false;
    long stepped = 0;
    for (Source source : sources) {
      for (Feeder feeder : reportingFeeders(source)) {
        Offset offset = offsetOf(feeder, unloggedStep);
        offsets.merge(source.getId(), offset, Offset::slower);
        isReported |= offset.least() == offset.most();
        // A jump towards a server that was ahead has corrected cluster time.
        long usual = Math.min(0, feeder.getClock().getUsual() / 1_000);
        isContradicted |= jumpMillis > 0 && offset.most() < usual - STEP_SECONDS;
        stepped = Math.max(stepped, feeder.getClock().getSteppedMillis());
      }
    }
    verdict =
        isContradicted
            ? Verdict.CONTRADICTED
            : isReported ? Verdict.CONFIRMED : Verdict.UNCONFIRMED;
    if (verdict != Verdict.CONFIRMED && !offsets.isEmpty()) {
      Offset unknown = new Offset(-(jumpMillis + unloggedStep) / 1_000, 0);
      sources.forEach(source -> offsets.putIfAbsent(source.getId(), unknown));
    }
    lastStepMillis = stepped;
    hasOffset = offsets.values().stream().anyMatch(offset -> offset.most() != 0);
    uncertainSeconds =
        offsets.values().stream().mapToLong(each -> each.most() - each.least()).max().orElse(0);
    boolean isCommon =
        hasOffset
            && uncertainSeconds == 0
            && offsets.size() == sources.size()
            && Set.copyOf(offsets.values()).size() == 1;
    commonOffset = isCommon ? offsets.values().iterator().next().most() : 0;
  }

  // A feeder that has stopped says nothing about a source that another one still feeds.
  private static List<Feeder> reportingFeeders(Source source) {
    List<Feeder> feeders = source.getFeedersList().stream().filter(Feeder::hasClock).toList();
    long last =
        feeders.stream().mapToLong(each -> each.getClock().getSampledMillis()).max().orElse(0);
    return feeders.stream()
        .filter(each -> last - each.getClock().getSampledMillis() <= ClusterTime.STEP_MILLIS)
        .toList();
  }

  private static Offset offsetOf(Feeder feeder, long unloggedStep) {
    long reported = ServerClock.secondsAhead(feeder);
    // The feeder may run on another host. Its clock alone must not expire leases.
    boolean isCredible = reported < 0 || feeder.getClock().getHasCltAhead();
    long step = (feeder.getClock().getUnconfirmedStep() + unloggedStep) / 1_000;
    long ahead = isCredible && Math.abs(reported) >= OFFSET_SECONDS_MIN ? reported : 0;
    long withoutStep = Math.abs(step) < STEP_SECONDS ? ahead : ahead - step;
    return new Offset(Math.min(ahead, withoutStep), Math.max(ahead, withoutStep));
  }

  private Offset offsetOf(LeaseRecord lease) {
    Offset slowest = offsets.getOrDefault(lease.firstSource(), Offset.ZERO);
    for (HoldingSource holder : lease.holders()) {
      slowest = slowest.slower(offsets.getOrDefault(holder.source(), Offset.ZERO));
    }
    return slowest;
  }

  /** Returns what the servers' clocks say about the last jump. One contradiction is enough. */
  public Verdict verdict() {
    return verdict;
  }

  /** Returns true if no source reports its server's clock. */
  public boolean isEmpty() {
    return offsets.isEmpty();
  }

  /** Returns how far back an expiry can be uncertain; 0 if every clock is known. */
  public long uncertainSeconds() {
    return uncertainSeconds;
  }

  /** Returns true if the time of the source's server is not known. */
  public boolean isUncertain(Source source) {
    Offset offset = offsets.getOrDefault(source.getId(), Offset.ZERO);
    return offset.least() != offset.most();
  }

  /** Returns when an offset last changed by a step, in milliseconds since 1970; 0 if never. */
  public long lastStepMillis() {
    return lastStepMillis;
  }

  /** Converts a row in place, or returns false if that needs the decoded binding's sources. */
  public boolean tryConvert(EncodedClientData row, long now) {
    if (hasOffset) {
      return commonOffset != 0 && row.shiftBy(-commonOffset);
    }
    return uncertainSeconds == 0 || row.nextEnd(now - uncertainSeconds) > now;
  }

  /** Returns the earliest time that any server's clock may show at this cluster time. */
  public long earliestServerTime(long now) {
    return now + offsets.values().stream().reduce(Offset.ZERO, Offset::slower).least();
  }

  /** Returns true unless the stored lease has certainly expired by its server's clock. */
  public boolean mayBeLive(LeaseRecord stored, long now) {
    return stored.isLive(now + offsetOf(stored).least());
  }

  /** Returns true if the stored lease counts as expired, but may be live. */
  public boolean isExpiryUncertain(LeaseRecord stored, long now) {
    return mayBeLive(stored, now) && !stored.isLive(now + offsetOf(stored).most());
  }

  public LeaseRecord toClusterTime(LeaseRecord stored) {
    return hasOffset ? stored.shiftedBy(-offsetOf(stored).most()) : stored;
  }

  /** Converts a binding in place and returns it. It must not be stored afterwards. */
  public BindingRecord toClusterTime(BindingRecord stored) {
    if (hasOffset && !stored.leases().isEmpty()) {
      List<LeaseRecord> leases = List.copyOf(stored.leases().values());
      LeaseRecord newest = Collections.max(leases, Comparator.comparingLong(LeaseRecord::cltt));
      stored.setCltt(stored.cltt() - offsetOf(newest).most());
      leases.forEach(lease -> stored.put(toClusterTime(lease)));
    }
    return stored;
  }
}
