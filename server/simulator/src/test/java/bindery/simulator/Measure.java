package bindery.simulator;

import static bindery.simulator.judge.Score.CRASH;
import static bindery.simulator.judge.Score.DOUBLE;
import static bindery.simulator.judge.Score.DROPPED_SILENT;
import static bindery.simulator.judge.Score.DROPPED_WARNED;
import static bindery.simulator.judge.Score.FORGOTTEN;
import static bindery.simulator.judge.Score.LOST_SILENT;
import static bindery.simulator.judge.Score.LOST_WARNED;
import static bindery.simulator.judge.Score.NEEDLESS_WARNING;
import static bindery.simulator.judge.Score.NOISE;
import static bindery.simulator.judge.Score.REFUSED;
import static bindery.simulator.judge.Score.SURPLUS;
import static bindery.simulator.judge.Score.UNFED_SILENT;
import static bindery.simulator.judge.Score.UNFED_WARNED;
import static bindery.simulator.judge.Score.UNKNOWN;
import static bindery.simulator.judge.Score.WRONG_HOLDER;
import static bindery.simulator.judge.Score.WRONG_NOBODY;
import static bindery.simulator.judge.Score.WRONG_UNFED;

import bindery.simulator.judge.Score;
import java.util.Set;

/**
 * Lists the sums of scores by which two versions are compared. Scores that differ only in their
 * excuse are added up, so that a new warning is no regression.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets never change
enum Measure {
  ROUTES(
      "missing or wrong routes",
      true,
      LOST_SILENT,
      LOST_WARNED,
      DROPPED_SILENT,
      DROPPED_WARNED,
      UNFED_SILENT,
      UNFED_WARNED,
      DOUBLE),
  SILENCE(
      "missing or wrong routes without a warning", true, LOST_SILENT, DROPPED_SILENT, UNFED_SILENT),
  WRONG_HISTORY("wrong history", true, WRONG_HOLDER, WRONG_NOBODY, WRONG_UNFED),
  REFUSALS("refused queries", true, REFUSED),
  CALM_WARNINGS("warnings on a calm day or after maintenance", true, NOISE),
  CRASHES("crashes", true, CRASH),
  SURPLUS_ROUTES("surplus routes", false, SURPLUS),
  FORGOTTEN_HISTORY("forgotten history", false, FORGOTTEN),
  UNKNOWN_HISTORY("unknown history", false, UNKNOWN),
  NEEDLESS_WARNINGS("warnings while no route is missing", true, NEEDLESS_WARNING);

  private final String description;
  private final boolean isRatcheted;
  private final Set<Score> scores;

  Measure(String description, boolean isRatcheted, Score... scores) {
    this.description = description;
    this.isRatcheted = isRatcheted;
    this.scores = Set.of(scores);
  }

  String description() {
    return description;
  }

  /** Returns whether more of it fails the ratchet. Many remedies add some of the other measures. */
  boolean isRatcheted() {
    return isRatcheted;
  }

  double minutesIn(DayResult result) {
    return result.scores().sum(scores);
  }
}
