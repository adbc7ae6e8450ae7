package bindery.simulator.judge;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Holds the result of one day. Its text is, for example, {@code asked=2400 lost-warned=12.5!
 * unknown=80.0}.
 *
 * @param askedMinutes the lease-minutes of history that were judged, which no answer influences
 * @param minutes the scores that are not 0
 * @param faults the scores that one prefix had for three minutes, marked with {@code !}. Detection
 *     and repair may take less
 */
public record Scores(int askedMinutes, Map<Score, Double> minutes, Set<Score> faults) {
  /** From this many lease-minutes, a day counts as silent, wrong, better or worse. */
  public static final double SIGNIFICANT_MINUTES = 2;

  private static final String ASKED = "asked=";

  public Scores {
    minutes = Map.copyOf(minutes);
    faults = Set.copyOf(faults);
  }

  public double minutes(Score score) {
    return minutes.getOrDefault(score, 0.0);
  }

  public double sum(Set<Score> scores) {
    return scores.stream().mapToDouble(this::minutes).sum();
  }

  /** Returns whether routes were missing or wrong without a warning. */
  public boolean isSilent() {
    return sum(EnumSet.of(Score.LOST_SILENT, Score.DROPPED_SILENT, Score.UNFED_SILENT))
        >= SIGNIFICANT_MINUTES;
  }

  /** Returns whether history was certain and wrong about leases that a feeder could read. */
  public boolean isWrong() {
    return sum(EnumSet.of(Score.WRONG_HOLDER, Score.WRONG_NOBODY)) >= SIGNIFICANT_MINUTES;
  }

  /** Parses the result of {@link #toString}, or throws {@link IllegalArgumentException}. */
  public static Scores parse(String text) {
    if (!text.matches(ASKED + "\\d{1,9}( [a-z-]+=\\d+\\.\\d!?)*")) {
      throw new IllegalArgumentException(
          "invalid scores \"" + text + "\" (expected for example \"asked=2400 unknown=80.0\")");
    }
    String[] words = text.split(" ", -1);
    Map<Score, Double> minutes = new EnumMap<>(Score.class);
    Set<Score> faults = EnumSet.noneOf(Score.class);
    for (int i = 1; i < words.length; i++) {
      String[] parts = words[i].split("[=!]", -1);
      Score score = Score.parse(parts[0]);
      minutes.put(score, Double.parseDouble(parts[1]));
      if (words[i].endsWith("!")) {
        faults.add(score);
      }
    }
    return new Scores(Integer.parseInt(words[0].substring(ASKED.length())), minutes, faults);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(ASKED + askedMinutes);
    for (Score score : Score.values()) {
      if (minutes.containsKey(score)) {
        text.append(String.format(Locale.ROOT, " %s=%.1f", score.label(), minutes(score)));
        text.append(faults.contains(score) ? "!" : "");
      }
    }
    return text.toString();
  }
}
