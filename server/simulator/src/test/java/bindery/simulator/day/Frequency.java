package bindery.simulator.day;

import java.util.SplittableRandom;

/** Decides how often a kind of event happens, and until when. */
enum Frequency {
  /** Happens on most days, and many times. */
  ROUTINE(12, 3_000),
  /** Is as rare as trouble and happens once, but is part of a healthy network. */
  OCCASIONAL(1, 1_200),
  /** Happens once or twice, with the day's chance of trouble. */
  TROUBLE(2, 2_400),
  /** Happens more often than other trouble, because most rules concern two hosts. */
  SECOND_HOST(2, 2_400),
  /** Like {@link #SECOND_HOST}, but early, so that other events follow it. */
  SECOND_HOST_EARLY(2, 1_200),
  /** Like {@link #TROUBLE}, but decides how the day starts. */
  AT_START(1, 0),
  /** Happens only on a maintenance day, which has exactly one such event. */
  PLANNED_JOB(1, 1_800),
  /** Happens only on an {@link HaDay}, which chooses the counts and times itself. */
  HA_DAY(0, 0);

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
          case OCCASIONAL, TROUBLE, AT_START -> trouble;
          case SECOND_HOST, SECOND_HOST_EARLY -> 3.5 * trouble;
          case PLANNED_JOB, HA_DAY -> 0;
        };
    return random.nextDouble() < chance ? 1 + random.nextInt(countMax) : 0;
  }

  /** Returns whether the kind is drawn on a maintenance day, beside its job. */
  boolean isOrdinary() {
    return this == ROUTINE || this == OCCASIONAL;
  }

  int drawTime(SplittableRandom random) {
    return this == AT_START ? 0 : Day.TICK * (1 + random.nextInt(lastSecond / Day.TICK));
  }
}
