package bindery.store.history;

import bindery.log.v1.LeasePeriod;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.row.BindingKey;
import bindery.store.row.ClientLine;
import bindery.store.row.LeaseDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists who held an address during a range of time, and for which parts of that range the list may
 * be incomplete. Times are seconds since 2000, and every range includes both of its ends. So in the
 * second in which a lease changes hands, both holders are listed.
 *
 * @param periods those that overlap the range, oldest first. Where two of one lease overlap, the
 *     time is unknown
 * @param unknown limited to the range, oldest first. They can overlap the periods, but not each
 *     other
 * @param isTruncated true if the lease has more periods than one lookup reads, so that later ones
 *     are missing
 * @param recordedFrom the time at which complete records begin
 * @param unknownBeforeStarts the unknown seconds that directly precede a period, in the range or
 *     not
 * @param afterMoves for each period whose client has appeared on another link, the part of the
 *     range from then on. The server gave the lease to no other client, so this doubt affects no
 *     other period
 */
public record LeaseTimeline(
    List<Period> periods,
    List<Unknown> unknown,
    boolean isTruncated,
    long recordedFrom,
    Set<Long> unknownBeforeStarts,
    Map<Period, Unknown> afterMoves) {

  public LeaseTimeline {
    periods = List.copyOf(periods);
    unknown = List.copyOf(unknown);
    unknownBeforeStarts = Set.copyOf(unknownBeforeStarts);
    afterMoves = Map.copyOf(afterMoves);
  }

  /** Returns this timeline with at most that many periods. */
  public LeaseTimeline limitedTo(int limit) {
    return periods.size() <= limit
        ? this
        : new LeaseTimeline(
            periods.subList(0, limit),
            unknown,
            true,
            recordedFrom,
            unknownBeforeStarts,
            afterMoves);
  }

  /** Returns the times in which a period's client may not have held its lease, oldest first. */
  public List<Unknown> doubtsAbout(Period period) {
    Unknown afterMove = afterMoves.get(period);
    return afterMove == null ? unknown : unknownWith(List.of(afterMove));
  }

  /** Returns the unknown times and the doubts about all periods, oldest first. */
  public List<Unknown> allDoubts() {
    return unknownWith(periods.stream().map(afterMoves::get).filter(Objects::nonNull).toList());
  }

  private List<Unknown> unknownWith(List<Unknown> more) {
    return Unknown.merge(Stream.concat(unknown.stream(), more.stream()).toList());
  }

  /** Returns true if the client may have held the lease before its period. */
  public boolean mayStartEarlier(Period period) {
    return unknownBeforeStarts.contains(period.since() - 1);
  }

  /**
   * Describes the time during which one client held a lease at one location.
   *
   * @param relayData the data of OPTION_LQ_RELAY_DATA from the last relayed exchange; empty if
   *     there was none
   * @param description only the fields that the history records
   * @param source the oldest source that held the lease; empty if it was not recorded
   * @param otherSources the others; a period that version 0.x ended may lack them
   * @param lifetime the last valid lifetime in seconds; known only if there are other sources
   * @param since the first exchange that the cluster knows; the client may have had the lease
   *     earlier
   * @param until the expiry if the lease is still held; {@link Long#MAX_VALUE} for never
   * @param cltt the client's last exchange about the lease
   * @param end {@code REASON_UNSPECIFIED} if the lease is still held
   * @param certainUntil before {@code until} if the lease ended at an unknown time between them
   * @param isLineAssumed true if the server had no relay data at the end of the period
   */
  public record Period(
      LeaseKey lease,
      BindingKey binding,
      List<Duid> relayIds,
      List<RemoteId> remoteIds,
      Bytes relayData,
      Bytes hardwareAddress,
      LeaseDescription description,
      String source,
      List<String> otherSources,
      long lifetime,
      long since,
      long until,
      long cltt,
      LeasePeriod.Reason end,
      long certainUntil,
      boolean isLineAssumed) {

    public Period {
      relayIds = List.copyOf(relayIds);
      remoteIds = List.copyOf(remoteIds);
      otherSources = List.copyOf(otherSources);
    }

    public ClientLine line() {
      return new ClientLine(relayData, relayIds, remoteIds);
    }

    Period withSince(long start) {
      return new Period(
          lease,
          binding,
          relayIds,
          remoteIds,
          relayData,
          hardwareAddress,
          description,
          source,
          otherSources,
          lifetime,
          start,
          until,
          cltt,
          end,
          certainUntil,
          isLineAssumed);
    }

    /** Returns the start, or the CLT if the period began without an exchange. */
    long firstSeen() {
      return Math.min(since, cltt);
    }

    /** Returns true if the server reported that the lease ended before its expiry. */
    boolean hasReportedEnd() {
      return end == LeasePeriod.Reason.RELEASED
          || end == LeasePeriod.Reason.DECLINED
          || end == LeasePeriod.Reason.REMOVED
          || end == LeasePeriod.Reason.ENDED;
    }

    /**
     * Returns true if an update replaced this period in the second in which it began, as when Kea
     * writes one change as two rows. Timelines omit such periods.
     */
    boolean isTransient() {
      return end == LeasePeriod.Reason.UPDATED && since == until;
    }
  }

  /**
   * Describes a time in which a lease may have had a holder that the cluster does not know.
   *
   * @param source empty if the reason concerns the whole cluster
   * @param feeder empty unless the time lasts until this feeder confirms it
   */
  public record Unknown(Reason reason, String source, String feeder, long since, long until) {
    public Unknown(Reason reason, String source, long since, long until) {
      this(reason, source, "", since, until);
    }

    Unknown ofFeeder(String name) {
      return new Unknown(reason, source, name, since, until);
    }

    /** Returns the part in a range; empty if there is none. */
    public Optional<Unknown> within(long from, long to) {
      long first = Math.max(since, from);
      long last = Math.min(until, to);
      return first <= last
          ? Optional.of(new Unknown(reason, source, feeder, first, last))
          : Optional.empty();
    }

    /** Sorts intervals and removes their overlaps. The one that began first gives the reason. */
    static List<Unknown> merge(List<Unknown> intervals) {
      List<Unknown> sorted = new ArrayList<>(intervals);
      sorted.removeIf(each -> each.since > each.until);
      sorted.sort(Comparator.comparingLong(Unknown::since).thenComparing(Unknown::reason));
      List<Unknown> merged = new ArrayList<>();
      for (Unknown next : sorted) {
        Unknown last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
        if (last == null || (next.since > last.until && next.since - 1 > last.until)) {
          merged.add(next);
        } else if (next.until > last.until) {
          boolean isSame = next.reason == last.reason && next.source.equals(last.source);
          if (isSame) {
            merged.remove(merged.size() - 1);
          }
          long first = isSame ? last.since : last.until + 1;
          merged.add(new Unknown(next.reason, next.source, next.feeder, first, next.until));
        }
      }
      return merged;
    }

    /** Lists why the history can be incomplete. */
    public enum Reason {
      /** The cluster did not exist, or version 0.x did not record enough. */
      BEFORE_RECORDS,
      /** The time is longer ago than {@code retain-history} allows. */
      PAST_RETENTION,
      /** The cluster was restored from older data. */
      RESTORED,
      /** The source had not completed its first resync. */
      SOURCE_NOT_FED,
      /** A following feeder has stopped confirming. */
      SOURCE_SILENT,
      /** A feeder of the source may have missed updates. */
      SOURCE_GAP,
      FUTURE,
      NO_LIVE_FEEDER,
      /** No source served the address. */
      NO_SOURCE,
      /** A feeder's next confirmation is due within seconds. */
      NOT_CONFIRMED,
      /** A lease ended at some time in the interval. */
      END_UNKNOWN,
      /** An update arrived after a newer one. */
      LATE_UPDATE,
      /** The lease was on hold, or its end was disputed, and it has not ended. */
      ON_HOLD,
      /** The holder has appeared on another link, and has not renewed the lease since. */
      OTHER_LINK
    }
  }
}
