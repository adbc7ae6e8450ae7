package bindery.store.row;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.model.DhcpTime;
import bindery.store.model.ClusterTime;
import bindery.store.model.FormerOffsets;
import bindery.store.model.ServerClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Converts the times of leases to cluster time for answers and lookups, by the slowest clock that
 * their server may have. A route that outlives its lease costs little, and a missing one takes a
 * customer offline.
 *
 * <p>While a feeder reports its server's clock, that clock decides. Otherwise a clock that was
 * ahead is assumed to have been corrected, and to have missed every forward step of cluster time
 * since the last report. That offset is constant, so the leases still age.
 *
 * <p>A grant from before a forward step of its server's clock keeps the offset that it had ({@link
 * FormerOffsets}).
 *
 * <p>Whatever the clock, no grant is taken to be later than the read, so no lifetime exceeds the
 * granted one.
 *
 * <p>Unlike {@link SourceClocks}, this class is not part of the replicated rules. Immutable. Times
 * are seconds since 2000, unless their name says otherwise.
 */
public final class AnswerClocks {
  /** Leaves all times as they are stored. */
  public static final AnswerClocks NONE =
      new AnswerClocks(List.of(), SourceClocks.NONE, Long.MAX_VALUE, () -> 0);

  private static final long STEP_SECONDS = ClusterTime.STEP_MILLIS / 1_000;

  private final Map<Integer, Reading> readings = new HashMap<>();
  private final boolean hasCommonOffset;
  private final boolean isUncertain;
  private final long slowestOffset;
  private final long commonGrantLimit;
  private final long lastStepMillis;
  private final long now;

  /**
   * Describes one server's clock.
   *
   * @param offset how many seconds it is taken to be ahead of cluster time
   * @param grantLimit for an uncertain clock, the latest cluster time at which a stored lease can
   *     have been granted; otherwise {@link Long#MAX_VALUE}
   * @param sampledMillis the cluster time of the last report; 0 if it reports no clock
   * @param former the offsets before its recent steps
   */
  private record Reading(long offset, long grantLimit, long sampledMillis, FormerOffsets former) {
    static final Reading CLUSTER_TIME = new Reading(0, Long.MAX_VALUE, 0, FormerOffsets.NONE);

    boolean isUncertain() {
      return grantLimit != Long.MAX_VALUE;
    }

    boolean hasStoppedBefore(Reading other) {
      long delay = other.sampledMillis - sampledMillis;
      return sampledMillis != 0
          && (delay > ServerClock.REPORT_TIMEOUT_MILLIS
              || (delay > 0 && isUncertain() && !other.isUncertain()));
    }

    /** Combines the clocks of a source's feeders, or of a lease's sources. */
    static Reading slowestRunning(List<Reading> all) {
      Reading newest = all.get(0);
      for (Reading each : all) {
        newest = each.sampledMillis > newest.sampledMillis ? each : newest;
      }
      long offset = newest.offset;
      long grantLimit = newest.grantLimit;
      FormerOffsets former = FormerOffsets.NONE;
      for (Reading each : all) {
        if (!each.hasStoppedBefore(newest)) {
          offset = Math.min(offset, each.offset);
          grantLimit = Math.max(grantLimit, each.grantLimit);
          former = former.plus(each.former);
        }
      }
      return new Reading(offset, grantLimit, newest.sampledMillis, former);
    }

    /** Returns what to add to the times of a grant, so that it does not lie in the future. */
    long shift(long granted, long now) {
      long converted = granted - former.offsetOfGrant(granted, offset);
      return Math.min(converted, Math.min(grantLimit, now)) - granted;
    }

    long slowestOffset() {
      return former.slowest(offset);
    }
  }

  /**
   * Derives the clocks for a read at {@code nowMillis}, in cluster time since 1970.
   *
   * @param lastRewind supplies the last time to which cluster time may have been set back
   */
  public AnswerClocks(
      List<Source> sources, SourceClocks reported, long nowMillis, LongSupplier lastRewind) {
    now = DhcpTime.ofUnixMillis(nowMillis);
    long stepped = 0;
    for (Source source : sources) {
      List<Reading> ofFeeders = new ArrayList<>();
      for (Feeder feeder : source.getFeedersList()) {
        if (feeder.hasClock()) {
          ofFeeders.add(read(source, feeder, reported.unloggedStepMillis(), nowMillis, lastRewind));
          stepped = Math.max(stepped, ServerClock.lastStepMillis(feeder.getClock(), nowMillis));
        }
      }
      if (ofFeeders.isEmpty()) {
        long offset = reported.leastOffset(source);
        ofFeeders.add(
            offset == 0 ? Reading.CLUSTER_TIME : new Reading(offset, now, 0, FormerOffsets.NONE));
      }
      readings.put(source.getId(), Reading.slowestRunning(ofFeeders));
    }
    lastStepMillis = stepped;
    long slowest = readings.values().stream().mapToLong(Reading::slowestOffset).min().orElse(0);
    slowestOffset = slowest;
    hasCommonOffset = readings.values().stream().allMatch(each -> each.offset() == slowest);
    commonGrantLimit =
        readings.values().stream().mapToLong(Reading::grantLimit).reduce(now, Math::min);
    isUncertain = readings.values().stream().anyMatch(Reading::isUncertain);
  }

  private static Reading read(
      Source source,
      Feeder feeder,
      long unloggedStepMillis,
      long nowMillis,
      LongSupplier lastRewind) {
    long ahead = ServerClock.credibleSecondsAhead(feeder.getClock());
    long step = ServerClock.unconfirmedStepSeconds(feeder.getClock(), unloggedStepMillis);
    long sampled = feeder.getClock().getSampledMillis();
    FormerOffsets former = FormerOffsets.of(feeder.getClock(), DhcpTime.ofUnixMillis(nowMillis));
    if (step == 0 && (ahead <= 0 || !ServerClock.isOverdue(feeder.getClock(), nowMillis))) {
      return new Reading(ahead, Long.MAX_VALUE, sampled, former);
    }
    // No lease was granted after the last item of the source or its guests. But setting cluster
    // time back also lowers that item's stored time, by an amount that is not recorded. If that may
    // have happened since the last report, only the time of the read limits the grants.
    long lastItem =
        lastRewind.getAsLong() >= DhcpTime.ofUnixMillis(sampled)
            ? Long.MAX_VALUE
            : Math.max(
                    ClusterTime.ofLastItem(source).second(),
                    DhcpTime.ofUnixSeconds(source.getLastGuestExchange()))
                + Math.max(0, step);
    return new Reading(
        ServerClock.slowestSecondsAhead(feeder.getClock(), unloggedStepMillis),
        Math.min(lastItem, DhcpTime.ofUnixMillis(nowMillis)),
        sampled,
        former.lowerBy(Math.max(0, step)));
  }

  private Reading readingOf(int source) {
    return readings.getOrDefault(source, Reading.CLUSTER_TIME);
  }

  /** Returns what to add to the times of a lease with these sources and these times. */
  long shiftOf(List<LeaseSource> sources, long storedGrant, long validEnd) {
    // In a row that version 0.x wrote, a grant in the future can have its expiry in cluster time,
    // and so before the grant.
    long granted = storedGrant < validEnd ? storedGrant : 0;
    if (sources.size() <= 1) {
      return sources.isEmpty() ? 0 : readingOf(sources.get(0).id()).shift(granted, now);
    }
    List<Reading> all = new ArrayList<>(sources.size());
    for (LeaseSource source : sources) {
      all.add(readingOf(source.id()));
    }
    return Reading.slowestRunning(all).shift(granted, now);
  }

  /** Returns true if the time of any server is not known. */
  public boolean isUncertain() {
    return isUncertain;
  }

  /** Returns true if the time of the source's server is not known. */
  public boolean isUncertain(Source source) {
    return readingOf(source.getId()).isUncertain();
  }

  /** Returns when an offset last changed by a step, in milliseconds since 1970; 0 if never. */
  public long lastStepMillis() {
    return lastStepMillis;
  }

  /** Returns true if lifetimes that were computed by the earlier clocks must be sent again. */
  public boolean hasSteppedSince(AnswerClocks earlier) {
    return lastStepMillis != earlier.lastStepMillis
        || readings.keySet().stream()
            .filter(earlier.readings::containsKey)
            .map(source -> readingOf(source).offset() - earlier.readingOf(source).offset())
            .anyMatch(change -> Math.abs(change) >= STEP_SECONDS);
  }

  /** Returns the earliest time that any server's clock may show at this cluster time. */
  public long earliestServerTime(long now) {
    return now + Math.min(0, slowestOffset);
  }

  /** Returns true if the conversion of a row depends on which sources hold its leases. */
  public boolean dependsOnSources(EncodedClientData row) {
    return !hasCommonOffset
        || row.cltt() - slowestOffset > commonGrantLimit
        || row.hasGrantAfterClt();
  }

  /** Converts a row in place. After false, the caller must convert the decoded binding instead. */
  public boolean tryConvert(EncodedClientData row) {
    if (!dependsOnSources(row)) {
      return tryShift(row, -slowestOffset);
    }
    OptionalLong shift =
        row.hasBookkeeping() ? BindingCodec.commonShift(row, this) : OptionalLong.empty();
    return shift.isPresent() && tryShift(row, shift.getAsLong());
  }

  private static boolean tryShift(EncodedClientData row, long seconds) {
    return seconds == 0 || row.shiftBy(seconds);
  }

  /** Converts a binding in place and returns it. It must not be stored afterwards. */
  public BindingRecord toClusterTime(BindingRecord stored) {
    stored.shiftTimes(lease -> shiftOf(lease.sources(), lease.granted(), lease.validEnd()));
    return stored;
  }
}
