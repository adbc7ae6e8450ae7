package bindery.simulator.day;

import java.util.SplittableRandom;

/** Decides how often a kind of event happens, and until when. */
enum Frequency {
  /** Happens on most days, and many times. */
  ROUTINE(12, 3_000),
  /** Happens once or twice, with the day's chance of trouble. */
  TROUBLE(2, 2_400),
  /** Happens more often than other trouble, because most rules concern two hosts. */
  SECOND_HOST(2, 2_400),
  /** Like {@link #SECOND_HOST}, but early, so that other events follow it. */
  SECOND_HOST_EARLY(2, 1_200),
  /** Like {@link #TROUBLE}, but decides how the day starts. */
  AT_START(1, 0);

  private final int countMax;
  private final int lastSecond;

  Frequency(int countMax, int lastSecond) {
    this.countMax = countMax;
    this.lastSecond = lastSecond;
  }

  /** Returns how often the kind happens on a day with this chance of trouble. */
  int drawCount(SplittableRandom random, double trouble) {
    double chance =
        switch (this) {
          case ROUTINE -> 0.6;
          case TROUBLE, AT_START -> trouble;
          case SECOND_HOST, SECOND_HOST_EARLY -> 3.5 * trouble;
        };
    return random.nextDouble() < chance ? 1 + random.nextInt(countMax) : 0;
  }

  int drawTime(SplittableRandom random) {
    return this == AT_START ? 0 : Day.TICK * (1 + random.nextInt(lastSecond / Day.TICK));
  }
}
