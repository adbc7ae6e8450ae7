package bindery.store.history;

import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.LeaseTimeline.Unknown;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Removes from the gaps of each source the times in which another source knows the holder.
 *
 * <p>The gaps of the holder's own source remain, so the holder is certain exactly while that source
 * has confirmed it. Times are seconds since 2000. Serves one lookup.
 */
final class ConfirmedHolders {
  private final List<Period> periods;
  private final Predicate<Period> isConclusive;
  private final Function<String, List<Unknown>> absences;
  private final Map<Period, Boolean> conclusive = new HashMap<>();
  private final Map<String, List<Unknown>> absencesBySource = new HashMap<>();
  private final Map<String, List<Unknown>> irrelevantBySource = new HashMap<>();

  /**
   * Takes the periods of one timeline.
   *
   * @param isConclusive whether a period answers the whole question, and no other source took it
   *     over
   * @param absences returns the times that a removed source has not confirmed, although it has no
   *     gap
   */
  ConfirmedHolders(
      List<Period> periods,
      Predicate<Period> isConclusive,
      Function<String, List<Unknown>> absences) {
    this.periods = periods;
    this.isConclusive = isConclusive;
    this.absences = absences;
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
      // Only the times of these intervals are used.
      Unknown time = new Unknown(Unknown.Reason.SOURCE_GAP, source, period.since(), period.until());
      if (period.source().isEmpty()
          || period.source().equals(source)
          || !conclusive.computeIfAbsent(period, isConclusive::test)) {
        needed.add(time);
      } else {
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
