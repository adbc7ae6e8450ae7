package bindery.simulator;

import bindery.simulator.day.Day;
import bindery.simulator.day.DayRunner;
import bindery.simulator.day.Event;
import bindery.simulator.judge.Score;
import bindery.simulator.judge.Scores;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Removes a day's events, and makes the others simple, for as long as the day keeps its fault. */
final class Shrinker {
  private static final int ROUNDS_MAX = 3;

  private final Predicate<Day> hasFault;
  private Day day;

  Shrinker(Day day, Predicate<Day> hasFault) {
    this.day = day;
    this.hasFault = hasFault;
  }

  /**
   * Returns the smallest day in which one prefix still has this score for three minutes.
   *
   * @throws IllegalArgumentException if the given day lacks that fault
   */
  static Day shrink(Day day, Score score) {
    Scores original = DayRunner.run(day);
    if (!original.faults().contains(score)) {
      throw new IllegalArgumentException(
          "the day has no fault %s (expected a score that is marked with ! in %s)"
              .formatted(score.label(), original));
    }
    // Each takeover forgets a little history, and that must not replace a larger fault.
    double minutesMin = score == Score.FORGOTTEN ? original.minutes(score) / 2 : 0;
    return new Shrinker(
            day,
            candidate -> {
              Scores scores = DayRunner.run(candidate);
              return scores.faults().contains(score) && scores.minutes(score) >= minutesMin;
            })
        .shrink();
  }

  Day shrink() {
    var unused = tryWithout(eventsOfClients(true));
    int sizeBefore = Integer.MAX_VALUE;
    for (int round = 0; round < ROUNDS_MAX && day.events().size() < sizeBefore; round++) {
      sizeBefore = day.events().size();
      eventsOfClients(false).forEach(event -> removeByHalves(List.of(event)));
      removeByHalves(eventsOfClients(true));
    }
    for (int event = 0; event < day.events().size(); event++) {
      for (int choice = 0; choice < day.events().get(event).values().size(); choice++) {
        List<Event> events = new ArrayList<>(day.events());
        events.set(event, events.get(event).withSimplestValue(choice));
        keepIfFaulty(day.withEvents(events));
      }
    }
    keepIfFaulty(day.withAffinity());
    return day;
  }

  private List<Event> eventsOfClients(boolean isOfClient) {
    return day.events().stream().filter(event -> event.isOfClient() == isOfClient).toList();
  }

  private void keepIfFaulty(Day candidate) {
    if (!candidate.equals(day) && hasFault.test(candidate)) {
      day = candidate;
    }
  }

  /** Returns whether the day now lacks these events. */
  private boolean tryWithout(List<Event> events) {
    Day candidate =
        day.withEvents(day.events().stream().filter(event -> !events.contains(event)).toList());
    keepIfFaulty(candidate);
    return day.equals(candidate);
  }

  private void removeByHalves(List<Event> events) {
    int half = events.size() / 2;
    if (!tryWithout(events) && half > 0) {
      removeByHalves(events.subList(0, half));
      removeByHalves(events.subList(half, events.size()));
    }
  }
}
