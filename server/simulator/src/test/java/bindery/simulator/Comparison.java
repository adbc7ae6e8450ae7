package bindery.simulator;

import bindery.simulator.judge.Scores;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the results of the days that two runs have in common. */
final class Comparison {
  private final List<DayResult> before = new ArrayList<>();
  private final List<DayResult> after = new ArrayList<>();

  /** Throws {@link IllegalArgumentException} if the runs have no day in common. */
  Comparison(List<DayResult> oldRun, List<DayResult> newRun) {
    Map<String, DayResult> oldByDay = new HashMap<>();
    oldRun.forEach(result -> oldByDay.put(result.day(), result));
    for (DayResult result : newRun) {
      DayResult old = oldByDay.get(result.day());
      if (old != null) {
        before.add(old);
        after.add(result);
      }
    }
    if (after.isEmpty()) {
      throw new IllegalArgumentException(
          "the two runs have no day in common (expected runs of the same seeds)");
    }
  }

  private double change(Measure measure, int day) {
    return measure.minutesIn(after.get(day)) - measure.minutesIn(before.get(day));
  }

  private IntStream days() {
    return IntStream.range(0, after.size());
  }

  private IntStream worseDays(Measure measure) {
    return days().filter(day -> change(measure, day) >= Scores.SIGNIFICANT_MINUTES);
  }

  /** Returns whether a day is significantly worse by any measure. */
  boolean hasWorseDay() {
    return Stream.of(Measure.values())
        .anyMatch(measure -> worseDays(measure).findAny().isPresent());
  }

  /**
   * Returns a line for each measure, with the days that are significantly worse, and the summaries.
   */
  List<String> describe() {
    List<String> lines = new ArrayList<>();
    for (Measure measure : Measure.values()) {
      List<String> worse =
          worseDays(measure)
              .mapToObj(
                  day -> String.format(Locale.ROOT, " %s:+%.1f", nameOf(day), change(measure, day)))
              .toList();
      lines.add(
          String.format(
              Locale.ROOT,
              "%s: %.0f to %.0f minutes; %s better, %s worse%s",
              measure.description(),
              before.stream().mapToDouble(measure::minutesIn).sum(),
              after.stream().mapToDouble(measure::minutesIn).sum(),
              days().filter(day -> -change(measure, day) >= Scores.SIGNIFICANT_MINUTES).count(),
              worse.size(),
              String.join("", worse)));
    }
    lines.add("old: " + DayResult.summarize(before));
    lines.add("new: " + DayResult.summarize(after));
    return lines;
  }

  // The text of a day is too long for a list.
  private String nameOf(int day) {
    return after.get(day).day().matches("\\d+") ? after.get(day).day() : "#" + (day + 1);
  }

  /** Returns a line for each fault of the ratchet. Any increase counts, however small. */
  List<String> findRegressions() {
    List<String> regressions = new ArrayList<>();
    for (int day = 0; day < after.size(); day++) {
      for (Measure measure : Measure.values()) {
        double minutes = measure.minutesIn(after.get(day));
        // A recording excuses neither of these.
        boolean isNeverAllowed = measure == Measure.CALM_WARNINGS || measure == Measure.CRASHES;
        double allowed = isNeverAllowed ? 0 : measure.minutesIn(before.get(day));
        if (measure.isRatcheted() && minutes > allowed) {
          regressions.add(
              "seed %1$s has %2$s minutes of %3$s (expected at most %4$s); run deploy/simulate tell %1$s"
                  .formatted(after.get(day).day(), minutes, measure.description(), allowed));
        }
      }
    }
    return regressions;
  }

  /** Returns the days that were played differently, which no change of the product can cause. */
  List<String> findOtherDays() {
    return days()
        .filter(
            day ->
                before.get(day).setup() != after.get(day).setup()
                    || before.get(day).scores().askedMinutes()
                        != after.get(day).scores().askedMinutes())
        .mapToObj(this::nameOf)
        .toList();
  }
}
