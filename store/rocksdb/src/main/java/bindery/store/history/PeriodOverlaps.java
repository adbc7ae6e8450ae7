package bindery.store.history;

import bindery.log.v1.LeasePeriod.Reason;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.LeaseTimeline.Unknown;
import bindery.store.row.ClientLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Resolves overlaps between the periods of one lease.
 *
 * <p>A period starts at the time of its exchange. For a late update or a repeated import, history
 * may already cover that time. If both periods have the same holder, the time is listed once.
 * Otherwise it is unknown. Times are seconds since 2000.
 */
final class PeriodOverlaps {
  private PeriodOverlaps() {}

  /**
   * If a period starts inside an earlier recorded period of the same holder, moves its start to the
   * end of that period. Drops a period that adds nothing to the earlier one.
   */
  static List<Period> trimRepeats(List<Period> recorded, long now) {
    List<Period> kept = new ArrayList<>();
    NavigableMap<Long, Period> endedByStart = new TreeMap<>();
    for (Period period : recorded) {
      Period rest = period;
      boolean isRepeat = false;
      Map.Entry<Long, Period> entry = endedByStart.floorEntry(rest.since());
      while (!isRepeat && entry != null && startsInside(rest, entry.getValue())) {
        Period earlier = entry.getValue();
        isRepeat = addsNothing(rest, earlier);
        rest = rest.withSince(Math.min(rest.until(), earlier.certainUntil()));
        entry = endedByStart.floorEntry(rest.since());
      }
      if (!isRepeat) {
        kept.add(rest);
        if (rest.since() < rest.certainUntil() && rest.until() <= now) {
          endedByStart.put(rest.since(), rest);
        }
      }
    }
    return kept.stream().distinct().toList();
  }

  private static boolean startsInside(Period period, Period earlier) {
    return period.since() < Math.min(period.until(), earlier.certainUntil())
        && (period.until() >= earlier.certainUntil() || addsNothing(period, earlier))
        && hasSameHolder(period, earlier);
  }

  // Returns true if the earlier period already has this end. An expiry may also be sooner, because
  // an old copy of a lease lacks the later renewals.
  private static boolean addsNothing(Period period, Period earlier) {
    return period.certainUntil() == period.until()
        && (period.end() == Reason.EXPIRED
            ? period.until() <= earlier.certainUntil()
            : period.until() == earlier.certainUntil() && period.end() == earlier.end());
  }

  // The same DUID on another line can be another subscriber.
  private static boolean hasSameHolder(Period one, Period other) {
    ClientLine line = one.line();
    ClientLine otherLine = other.line();
    return one.binding().client().equals(other.binding().client())
        && (!line.isKnown() || !otherLine.isKnown() || line.isSameLine(otherLine));
  }

  /**
   * Returns the times that a matching period claims before the start of one that was recorded
   * earlier. A lookup of only such a time stops before it reads that period, so no lookup may
   * present it as certain.
   *
   * @param periods in the order of their records
   */
  static List<Unknown> recordedLate(List<Period> periods, Predicate<Period> filter) {
    List<Unknown> doubts = new ArrayList<>();
    long latestStart = 0;
    for (Period period : periods) {
      if (period.since() < latestStart && !period.isTransient() && filter.test(period)) {
        doubts.add(
            new Unknown(
                Unknown.Reason.LATE_UPDATE,
                "",
                period.since(),
                Math.min(period.until(), latestStart - 1)));
      }
      latestStart = Math.max(latestStart, period.firstSeen());
    }
    return doubts;
  }

  /**
   * Returns the times in which a matching period overlaps any other. The first and the last second
   * of an overlap do not count, because a lease changes hands within a second.
   */
  static List<Unknown> contradictions(List<Period> periods, Predicate<Period> filter, long now) {
    List<Unknown> doubts = new ArrayList<>();
    long anyUntil = 0;
    long matchingUntil = 0;
    for (Period period :
        periods.stream().sorted(Comparator.comparingLong(Period::since)).toList()) {
      boolean matches = filter.test(period);
      long end = Math.min(period.until(), matches ? anyUntil : matchingUntil);
      new Unknown(Unknown.Reason.LATE_UPDATE, "", period.since() + 1, end - 1)
          .within(0, now)
          .ifPresent(doubts::add);
      anyUntil = Math.max(anyUntil, period.until());
      if (matches) {
        matchingUntil = Math.max(matchingUntil, period.until());
      }
    }
    return doubts;
  }
}
