package bindery.store.history;

import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.LeaseTimeline.Unknown;
import bindery.store.source.SourceActivity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Shortens the gaps that a history lookup reports. A gap of one source does not matter while
 * another source shows which client held the lease.
 *
 * <p>Gaps of a source that holds the lease itself still matter. Another source cannot make up for
 * them, because a feeder keeps confirming even while its server is stopped.
 *
 * <p>If several sources hold the lease, the gaps of each matter from the start of its first
 * long-running feeder until one valid lifetime after its last contact. The gaps of the oldest
 * source also matter before that interval, and after it whenever no other source's interval
 * applies.
 *
 * <p>Times are seconds since 2000. An instance is used for one lookup.
 */
final class ConfirmedHolders {
  private final List<Period> periods;
  private final Predicate<Period> isConclusive;
  private final Function<String, List<Unknown>> absences;
  private final Function<String, SourceActivity> activity;
  private final Map<String, SourceActivity> activityBySource = new HashMap<>();
  private final Map<Period, Boolean> conclusive = new HashMap<>();
  private final Map<String, List<Unknown>> absencesBySource = new HashMap<>();
  private final Map<String, List<Unknown>> irrelevantBySource = new HashMap<>();

  /**
   * Takes the periods of one timeline.
   *
   * @param isConclusive tests whether a period's lease contains the whole queried prefix, and was
   *     not taken over by another source
   * @param absences returns the times in which the named source did not exist
   */
  ConfirmedHolders(
      List<Period> periods,
      Predicate<Period> isConclusive,
      Function<String, List<Unknown>> absences,
      Function<String, SourceActivity> activity) {
    this.periods = periods;
    this.isConclusive = isConclusive;
    this.absences = absences;
    this.activity = activity;
  }

  /** Returns the parts of a gap that leave the answer in doubt. */
  List<Unknown> relevantParts(Unknown gap) {
    return gap.source().isEmpty()
        ? List.of(gap)
        : subtract(gap, irrelevantBySource.computeIfAbsent(gap.source(), this::irrelevantTimes));
  }

  private List<Unknown> irrelevantTimes(String source) {
    List<Unknown> heldElsewhere = new ArrayList<>();
    List<Unknown> needed = new ArrayList<>();
    for (Period period : periods) {
      // Unknown serves as a plain interval here, so its reason does not matter.
      Unknown time = new Unknown(Unknown.Reason.SOURCE_GAP, source, period.since(), period.until());
      if (period.source().isEmpty()
          || (period.source().equals(source) && period.otherSources().isEmpty())
          || !conclusive.computeIfAbsent(period, isConclusive::test)) {
        needed.add(time);
      } else {
        needed.addAll(timesThatNeed(source, period, time));
        heldElsewhere.addAll(
            subtract(
                time,
                absencesBySource.computeIfAbsent(
                    period.source(), absences.andThen(Unknown::merge))));
      }
    }
    List<Unknown> merged = Unknown.merge(needed);
    return Unknown.merge(heldElsewhere).stream()
        .flatMap(time -> subtract(time, merged).stream())
        .toList();
  }

  /** Returns the parts of a period in which a gap of this source makes the holder uncertain. */
  private List<Unknown> timesThatNeed(String source, Period period, Unknown time) {
    if (!period.source().equals(source)) {
      return period.otherSources().contains(source)
          ? whileHeldBy(source, period, time).stream().toList()
          : List.of();
    }
    long heldUntil = activityOf(source).holdsUntil(period.lifetime());
    List<Unknown> takenOver = new ArrayList<>();
    for (String other : period.otherSources()) {
      whileHeldBy(other, period, time)
          .flatMap(held -> held.within(heldUntil + 1, Long.MAX_VALUE))
          .ifPresent(takenOver::add);
    }
    return subtract(time, Unknown.merge(takenOver));
  }

  private Optional<Unknown> whileHeldBy(String source, Period period, Unknown time) {
    SourceActivity active = activityOf(source);
    return time.within(active.followedFrom(), active.holdsUntil(period.lifetime()));
  }

  private SourceActivity activityOf(String source) {
    return activityBySource.computeIfAbsent(source, activity);
  }

  /** Returns the parts of an interval outside others, which must be sorted and must not overlap. */
  private static List<Unknown> subtract(Unknown interval, List<Unknown> others) {
    List<Unknown> rest = new ArrayList<>();
    long next = interval.since();
    for (Unknown other : others) {
      interval.within(next, other.since() - 1).ifPresent(rest::add);
      if (other.until() >= interval.until()) {
        return rest;
      }
      next = other.until() + 1;
    }
    interval.within(next, interval.until()).ifPresent(rest::add);
    return rest;
  }
}
