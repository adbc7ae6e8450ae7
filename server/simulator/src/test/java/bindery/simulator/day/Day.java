package bindery.simulator.day;

import bindery.simulator.judge.Judge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Holds everything that happens on one day. It is drawn before the day runs, so no answer of the
 * product changes it. Its text can be edited and played again.
 *
 * @param lifetime the valid lifetime in seconds; clients renew after half of it
 * @param pool the number of prefixes on each of the two links
 */
public record Day(int lifetime, boolean hasAffinity, int pool, int seconds, List<Event> events) {
  /** Events happen at multiples of this many seconds. */
  static final int BEAT = Judge.SAMPLE_SECONDS;

  static final int NEWCOMERS = 12;

  int customers() {
    return 28;
  }

  /** Draws a day. */
  public static Day of(long seed) {
    SplittableRandom settings = new SplittableRandom(seed);
    int lifetime = new int[] {600, 1_200, 3_600, 14_400, 604_800}[settings.nextInt(5)];
    boolean hasAffinity = settings.nextInt(3) > 0;
    int pool = settings.nextBoolean() ? 24 : 64;
    double trouble = new double[] {0.04, 0.1, 0.1, 0.2}[settings.nextInt(4)];
    List<Event> events = new ArrayList<>();
    for (EventKind kind : EventKind.values()) {
      SplittableRandom random =
          new SplittableRandom(seed * 1_000_003 + kind.name().hashCode()).split();
      for (int count = kind.frequency().drawCount(random, trouble); count > 0; count--) {
        List<String> values =
            kind.choices().stream().map(choice -> choice.draw(random, 28)).toList();
        events.add(new Event(kind.frequency().drawTime(random), kind, values));
      }
    }
    events.sort(Comparator.comparingInt(Event::time));
    return new Day(lifetime, hasAffinity, pool, 3_600, events);
  }

  boolean isCalm() {
    return events.stream().allMatch(event -> event.kind().isCalm());
  }
}
