package bindery.simulator;

import bindery.simulator.day.Day;
import bindery.simulator.day.DayRunner;
import bindery.simulator.day.Setup;
import bindery.simulator.judge.Scores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds one line of the simulator's output: a day, its setup and its scores, separated by tabs.
 *
 * @param day a seed, or the text of a day
 */
record DayResult(String day, Setup setup, Scores scores) {
  private static final String SUMMARY = "%s days, %s silent, %s wrong";

  static DayResult play(String day) {
    Day parsed = Day.parse(day);
    return new DayResult(day, parsed.setup(), DayRunner.run(parsed));
  }

  static String summarize(List<DayResult> results) {
    return SUMMARY.formatted(
        results.size(),
        results.stream().filter(result -> result.scores().isSilent()).count(),
        results.stream().filter(result -> result.scores().isWrong()).count());
  }

  /**
   * Reads a file with the simulator's output.
   *
   * @throws IllegalArgumentException if a line is invalid, or the file is incomplete
   */
  static List<DayResult> read(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    List<DayResult> results = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replace("\uFEFF", "").strip();
      if (!line.contains("\t")
          && line.equals(summarize(results))
          && lines.stream().skip(i + 1).allMatch(String::isBlank)) {
        return results;
      }
      try {
        results.add(parse(line));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    throw new IllegalArgumentException(
        file
            + " is incomplete (expected the last line \""
            + summarize(results)
            + "\"); run its days again");
  }

  static DayResult parse(String line) {
    String[] fields = line.split("\t", -1);
    if (fields.length != 3) {
      throw new IllegalArgumentException(
          "invalid line \""
              + line
              + "\" (expected a day, its setup and its scores, separated by tabs, or the matching summary as the last line)");
    }
    return new DayResult(fields[0], Setup.parse(fields[1]), Scores.parse(fields[2]));
  }

  @Override
  public String toString() {
    return day + "\t" + setup.label() + "\t" + scores;
  }
}
