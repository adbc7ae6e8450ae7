package bindery.simulator;

import bindery.simulator.day.Day;
import bindery.simulator.day.DayRunner;
import bindery.simulator.judge.Score;
import bindery.simulator.judge.Scores;
import bindery.simulator.judge.Story;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Implements the commands of {@code deploy/simulate}. */
public final class Simulator {
  private static final int WORSE = 1;
  private static final int USAGE_ERROR = 2;
  private static final int DAYS_MAX = 1_000_000;
  private static final String USAGE =
      """
      usage: deploy/simulate COMMAND

        days FIRST LAST   Prints the scores of these seeds, in lease-minutes, and a summary.
        replay            Does the same for each DAY on standard input.
        compare OLD NEW   Compares two such outputs. Exits with 1 if a day is worse.
        shrink            Prints the smallest day with a fault, for each line "DAY SCORE" on standard input.
        tell DAY...       Prints the story of a day.

      A DAY is a seed, or a text that shrink or tell has printed. See docs/internals/simulator.md.""";

  private final BufferedReader in;
  private final PrintStream out;
  private final PrintStream err;

  Simulator(InputStream in, PrintStream out, PrintStream err) {
    this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    this.out = out;
    this.err = err;
  }

  public static void main(String[] arguments) throws InterruptedException {
    System.exit(new Simulator(System.in, System.out, System.err).run(List.of(arguments)));
  }

  /** Runs a command, and returns its exit code. */
  @SuppressWarnings("try") // closing the log is its only use
  int run(List<String> arguments) throws InterruptedException {
    String command = arguments.isEmpty() ? "" : arguments.get(0);
    List<String> values = arguments.stream().skip(1).toList();
    try (ProductLog unused = ProductLog.off()) {
      if (command.equals("days") && values.size() == 2) {
        play(parseSeeds(values.get(0), values.get(1)));
      } else if (command.equals("replay") && values.isEmpty()) {
        play(readLines());
      } else if (command.equals("compare") && values.size() == 2) {
        return compare(Path.of(values.get(0)), Path.of(values.get(1)));
      } else if (command.equals("shrink") && values.isEmpty()) {
        readLines().forEach(this::shrink);
      } else if (command.equals("tell") && !values.isEmpty()) {
        values.stream().map(Day::parse).toList().forEach(this::tell);
      } else if (command.equals("--help")) {
        out.println(USAGE);
      } else {
        err.println(USAGE);
        return USAGE_ERROR;
      }
      return 0;
    } catch (IllegalArgumentException e) {
      err.println("Error: " + e.getMessage());
      return USAGE_ERROR;
    }
  }

  private static List<String> parseSeeds(String first, String last) {
    if (first.matches("\\d{1,12}") && last.matches("\\d{1,12}")) {
      long count = Long.parseLong(last) - Long.parseLong(first) + 1;
      if (count >= 1 && count <= DAYS_MAX) {
        return ParallelDays.seeds(Long.parseLong(first), Long.parseLong(last));
      }
    }
    throw new IllegalArgumentException(
        "invalid seeds \"%s\" to \"%s\" (expected two ascending numbers, for at most %s days)"
            .formatted(first, last, DAYS_MAX));
  }

  private List<String> readLines() {
    return in.lines()
        .map(line -> line.replace("\uFEFF", "").strip().replaceAll("\\s+", " "))
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private void play(List<String> days) throws InterruptedException {
    days.forEach(Day::parse); // reports an invalid day before the first result
    out.println(DayResult.summarize(ParallelDays.play(days, out::println)));
  }

  private int compare(Path oldFile, Path newFile) {
    Comparison comparison = new Comparison(read(oldFile), read(newFile));
    comparison.describe().forEach(out::println);
    List<String> otherDays = comparison.findOtherDays();
    if (!otherDays.isEmpty()) {
      err.println(
          "Warning: the two runs have played %s differently, such as %s; run both with the same simulator"
              .formatted(
                  otherDays.size() + (otherDays.size() == 1 ? " day" : " days"), otherDays.get(0)));
    }
    return comparison.hasWorseDay() ? WORSE : 0;
  }

  private static List<DayResult> read(Path file) {
    try {
      return DayResult.read(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read " + file + ": " + e + " (expected the output of the command days, in UTF-8)",
          e);
    }
  }

  private void shrink(String line) {
    int lastSpace = line.lastIndexOf(' ');
    if (lastSpace < 0) {
      throw new IllegalArgumentException(
          "invalid line \""
              + line
              + "\" (expected a day and a score, such as \"343 lost-warned\")");
    }
    Day smallest =
        Shrinker.shrink(
            Day.parse(line.substring(0, lastSpace)), Score.parse(line.substring(lastSpace + 1)));
    out.println(line + "\t" + smallest + "\t" + DayRunner.run(smallest));
  }

  @SuppressWarnings("try") // closing the log is its only use
  private void tell(Day day) {
    Story story = new Story();
    Scores scores;
    try (ProductLog unused = ProductLog.into(story)) {
      scores = DayRunner.run(day, story);
    }
    out.println(day + "\n");
    story.lines().forEach(out::println);
    out.println("\n" + scores);
  }
}
