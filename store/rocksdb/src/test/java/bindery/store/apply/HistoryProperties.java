package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.HistoryRecord;
import bindery.log.v1.LeasePeriod;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.history.LeaseTimeline;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Checks that the history of a snapshot does not contradict itself. Times are seconds since 2000.
 */
public final class HistoryProperties {
  private HistoryProperties() {}

  static void check(StoreView view) {
    checkRecords(view);
    checkTimelines(view);
  }

  /** Checks that no lookup shows a period twice, or two certain holders at once. */
  private static void checkTimelines(StoreView view) {
    long now = view.clusterTime().second();
    // A lookup is slow, and a wrong period stays. So the leases take turns until the last entry.
    List<LeaseKey> all = ExchangeGenerator.LEASES;
    int index = (int) view.revision();
    for (LeaseKey lease :
        index == RandomLog.LENGTH - 1 ? all : List.of(all.get(index % all.size()))) {
      LeaseTimeline timeline = view.timeline(lease.prefix(), 0, now);
      List<Period> periods =
          timeline.periods().stream().filter(period -> period.lease().equals(lease)).toList();
      for (int i = 0; i < periods.size(); i++) {
        for (Period earlier : periods.subList(0, i)) {
          checkPair(earlier, periods.get(i), timeline, now);
        }
      }
      if (index == RandomLog.LENGTH - 1) {
        periods.stream()
            .flatMapToLong(period -> LongStream.of(period.since(), Math.min(now, period.until())))
            .distinct()
            .forEach(
                second ->
                    checkSecond(view.timeline(lease.prefix(), second, second), timeline, second));
      }
    }
  }

  /** Checks that the timelines of one second and of a range do not give two certain answers. */
  public static void checkSecond(LeaseTimeline single, LeaseTimeline range, long second) {
    if (isKnown(single, second) && isKnown(range, second)) {
      assertThat(holders(single, second))
          .as("the holders at %d in %s and %s", second, single, range)
          .isEqualTo(holders(range, second));
    }
  }

  public static boolean isKnown(LeaseTimeline timeline, long second) {
    return timeline.unknown().stream().allMatch(part -> part.within(second, second).isEmpty());
  }

  public static Set<Duid> holders(LeaseTimeline timeline, long second) {
    return timeline.periods().stream()
        .filter(period -> period.since() <= second && second <= period.until())
        .map(period -> period.binding().client())
        .collect(Collectors.toSet());
  }

  private static void checkPair(Period one, Period other, LeaseTimeline timeline, long now) {
    // A lease can change hands several times in one second, and lookups then list every holder.
    if (one.since() < one.until() && one.equals(other)) {
      throw new AssertionError("history has a period twice: " + one);
    }
    long second = Math.max(one.since(), other.since()) + 1;
    for (LeaseTimeline.Unknown unknown : timeline.unknown()) {
      if (unknown.since() <= second && second <= unknown.until()) {
        second = unknown.until() + 1;
      }
    }
    if (second < Math.min(now, Math.min(one.until(), other.until()))) {
      throw new AssertionError(
          "history has two certain periods at %d:%n%s%n%s".formatted(second, one, other));
    }
  }

  /** Checks that no stored record ends a period twice. */
  static void checkRecords(StoreView view) {
    PinnedSnapshot pinned = view.pin();
    try (RowIterator rows =
        pinned.reader().prefix(ColumnFamily.HISTORY, HistoryKeys.RECORDS.from())) {
      while (rows.next()) {
        List<LeasePeriod> periods =
            MetaRowCodec.parse("history", HistoryRecord.parser(), rows.value())
                .getPeriods()
                .getPeriodsList();
        if (periods.size() > 1) {
          assertThat(periods)
              .as("the leases of one history record")
              .map(LeasePeriod::getPrefix)
              .doesNotHaveDuplicates();
        }
      }
    } finally {
      pinned.release();
    }
  }
}
