package bindery.deploy.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the shell blocks of a Markdown document, each with the place where it runs and its
 * expected output. The expected output is the {@code text} block that directly follows.
 */
public final class DocCommands {
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^```sh(?: (\\w+))?\\n(.*?)^```$(?:\\n+^```text\\n(.*?)^```$)?");
  private static final String ELLIPSIS = "...";
  // Matches what differs between runs: node names, durations and numbers of several digits.
  private static final Pattern VARIABLE =
      Pattern.compile("\\bn\\d\\b|\\d+(?:\\.\\d+)?(?= ?[dhms]\\b)|\\d{2,}");

  private DocCommands() {}

  /**
   * One block of commands.
   *
   * @param target the word after {@code sh}, which names one or more machines
   * @param expectedOutput the expected output; empty if the document shows none
   */
  public record Step(String target, String commands, String expectedOutput) {
    /**
     * Asserts that the output matches the document. There, a line of three dots matches any lines,
     * and three dots within a line match any text.
     */
    public void assertOutput(String output) {
      String expected =
          expectedOutput
              .lines()
              .map(
                  line ->
                      line.strip().equals(ELLIPSIS) ? "(?:.*\\n)*?" : "^" + toRegex(line) + "\\n")
              .reduce("(?md)", String::concat); // apt prints carriage returns
      assertThat(Pattern.compile(expected).matcher(normalize(output) + "\n").find())
          .as("the document shows\n%s\nbut the commands printed\n%s", expectedOutput, output)
          .isTrue();
    }

    private static String toRegex(String line) {
      List<String> parts = new ArrayList<>();
      for (String part : normalize(line).split(Pattern.quote(ELLIPSIS), -1)) {
        parts.add(Pattern.quote(part));
      }
      return String.join(".*", parts);
    }

    private static String normalize(String text) {
      return VARIABLE.matcher(text).replaceAll("#").replaceAll("[ \\t]+", " ");
    }
  }

  /** Returns the content of a document's JSON blocks, in order. */
  public static List<String> jsonBlocks(Path document) throws IOException {
    return blocks(document, "json");
  }

  /** Returns the content of a document's blocks in one language, unless they are indented. */
  public static List<String> blocks(Path document, String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
        .matcher(Files.readString(document))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /**
   * Returns the lines for {@code Dhcp6} of each setup on a page, in order.
   *
   * @param keaVersion the output of {@code kea-dhcp6 -v}
   */
  public static List<String> keaSettings(Path document, String keaVersion) throws IOException {
    boolean isKea2 = keaVersion.startsWith("2.");
    return jsonBlocks(document).stream()
        .filter(block -> block.contains("binding-variables") != isKea2)
        .toList();
  }

  /** Returns a document's first block for this target. */
  public static Step first(Path document, String target) throws IOException {
    return read(document).stream()
        .filter(step -> step.target().equals(target))
        .findFirst()
        .orElseThrow();
  }

  /** Reads the blocks of a document in order, and fails if one does not specify where it runs. */
  public static List<Step> read(Path document) throws IOException {
    List<Step> steps = new ArrayList<>();
    Matcher block = BLOCK.matcher(Files.readString(document));
    while (block.find()) {
      assertThat(block.group(1)).as("target of the code block: " + block.group(2)).isNotNull();
      String expectedOutput = block.group(3);
      steps.add(
          new Step(block.group(1), block.group(2), expectedOutput == null ? "" : expectedOutput));
    }
    assertThat(steps).isNotEmpty();
    return steps;
  }
}
