package bindery.store.apply.story;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds one timeline in the notation of {@code docs/internals/apply-rules.md#how-to-read-a-story}.
 */
record Story(String name, List<Step> steps) {
  private static final String HEADING = "story:";
  private static final String ARROW = "->";

  /**
   * Holds one line of a timeline.
   *
   * @param place the file and line number, for messages
   * @param text the line without its result and comment
   * @param results what follows the arrows; empty if the line has none
   */
  record Step(String place, String text, List<String> results) {}

  /** Reads a text file of stories, or the code blocks of a Markdown page that begin with one. */
  static List<Story> read(Path file) throws IOException {
    boolean isPage = file.toString().endsWith(".md");
    List<Story> stories = new ArrayList<>();
    List<String> lines = Files.readAllLines(file);
    List<Step> steps = null;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("#.*", "").strip();
      if (line.startsWith(HEADING)) {
        steps = new ArrayList<>();
        stories.add(new Story(line.substring(HEADING.length()).strip(), steps));
      } else if (line.startsWith("```")) {
        steps = null;
      } else if (!line.isEmpty() && (steps != null || !isPage)) {
        add(steps, file.getFileName() + ":" + (i + 1), line);
      }
    }
    if (stories.isEmpty()) {
      throw new IllegalArgumentException(file + " has no story (expected a line 'story: NAME')");
    }
    return stories;
  }

  private static void add(@Nullable List<Step> steps, String place, String line) {
    if (steps == null || (steps.isEmpty() && line.startsWith(ARROW))) {
      throw new IllegalArgumentException(
          place + ": a story must begin with 'story: NAME', and then a line with a time");
    }
    String[] parts = line.replaceAll("\\s+", " ").split(ARROW, 2);
    if (!line.startsWith(ARROW)) {
      steps.add(new Step(place, parts[0].strip(), new ArrayList<>()));
    }
    if (parts.length == 2) {
      steps.get(steps.size() - 1).results().add(parts[1].strip());
    }
  }

  /** Returns the steps that have a result here, and another one in the played story. */
  List<String> differencesFrom(Story played) {
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      List<String> actual = played.steps().get(i).results();
      if (!step.results().isEmpty() && !sorted(step.results()).equals(sorted(actual))) {
        differences.add(
            "%s: '%s' gives %s (expected %s)"
                .formatted(step.place(), step.text(), actual, step.results()));
      }
    }
    return differences;
  }

  private static List<String> sorted(List<String> results) {
    return results.stream().sorted().toList();
  }

  /** Returns the story in its notation, without comments. */
  String format() {
    int width = steps.stream().mapToInt(step -> step.text().length()).max().orElse(0) + 1;
    StringBuilder out = new StringBuilder(HEADING + " " + name + "\n");
    for (Step step : steps) {
      out.append(step.text());
      String gap = " ".repeat(width - step.text().length());
      for (String result : step.results()) {
        out.append(gap).append(ARROW).append(' ').append(result);
        gap = "\n" + " ".repeat(width);
      }
      out.append('\n');
    }
    return out.toString();
  }
}
