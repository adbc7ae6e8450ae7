package bindery.simulator.judge;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Counts each score's samples for each prefix, and adds the first faults to the story. */
final class ScoreCounter {
  /** The subject of a score that concerns no prefix. */
  static final int WHOLE_SOURCE = 0;

  private static final int FAULT_SAMPLES = 180 / DayScorer.SAMPLE_SECONDS;
  private static final int EXAMPLES_MAX = 2;

  private final Map<Score, Map<Integer, Integer>> samples = new EnumMap<>(Score.class);
  private final Story story;

  ScoreCounter(Story story) {
    this.story = story;
  }

  /** Counts a sample of a score that is too common for the story. */
  int count(Score score, int subject) {
    return samples
        .computeIfAbsent(score, unused -> new HashMap<>())
        .merge(subject, 1, Integer::sum);
  }

  void count(Score score, int subject, Supplier<String> description) {
    if (count(score, subject) == FAULT_SAMPLES && countFaults(score) <= EXAMPLES_MAX) {
      story.addVerdict(description.get() + " (" + score.label() + ")");
    }
  }

  void retract(Score score, int subject) {
    samples
        .computeIfAbsent(score, unused -> new HashMap<>())
        .computeIfPresent(subject, (unused, count) -> count == 1 ? null : count - 1);
    samples.values().removeIf(Map::isEmpty);
  }

  /** Counts something that is a fault however short it is. */
  void countFault(Score score, String description) {
    for (int i = 0; i < FAULT_SAMPLES; i++) {
      count(score, WHOLE_SOURCE, () -> description);
    }
  }

  private long countFaults(Score score) {
    return samples.getOrDefault(score, Map.of()).values().stream()
        .filter(count -> count >= FAULT_SAMPLES)
        .count();
  }

  Scores toScores(int askedSamples) {
    Map<Score, Double> minutes = new EnumMap<>(Score.class);
    Set<Score> faults = EnumSet.noneOf(Score.class);
    samples.forEach(
        (score, counts) -> {
          int total = counts.values().stream().mapToInt(Integer::intValue).sum();
          minutes.put(score, total * DayScorer.SAMPLE_SECONDS / 60.0);
          if (countFaults(score) > 0) {
            faults.add(score);
          }
        });
    return new Scores(askedSamples * DayScorer.SAMPLE_SECONDS / 60, minutes, faults);
  }
}
