package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks docs/reference/logs.md against the warnings and errors that the sources log. */
final class LogEventsTest {
  private static final Path PAGE = Checkout.file("docs", "reference", "logs.md");
  private static final Pattern CALL =
      Pattern.compile(
          "\\b(?:LOG|logger)\\s*\\.(warn|error|log(?=\\(\\s*System\\.Logger\\.Level\\.ERROR))"
              + "\\(((?:\"(?:[^\"\\\\]|\\\\.)*\"|[^;\"])*);");
  private static final Pattern EVENT = Pattern.compile("event=([a-z_-]*[a-z])(?![a-z_-]|\\{)");
  // Punctuation after an event name would become part of it when a line is split at spaces.
  private static final Pattern TRAILING_PUNCTUATION =
      Pattern.compile("event=[a-z_-]+[^a-z_\\- \"{]");
  private static final Pattern ROW = Pattern.compile("\\| `([a-z_-]+)` \\|(?: [^|]+ \\|){2}");
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

  // Event names that are built at run time, by source file.
  private static final Map<String, Set<String>> DYNAMIC_NAMES =
      Map.of(
          "DiskMonitor.java",
          Set.of("disk-slow", "disk-failing", "disk-low", "open_files_exhausted"),
          "ConnectionAcceptor.java",
          Set.of("connections_exhausted", "requestor_exhausted", "last_slot_kept"),
          "TailerSession.java",
          Set.of("row_malformed"));

  /** Returns each WARN or ERROR event in the sources with the highest level it is logged at. */
  private static Map<String, String> logged() throws IOException {
    Map<String, String> events = new TreeMap<>();
    for (Path file : Checkout.javaSources("main")) {
      String source = Files.readString(file);
      for (MatchResult call : CALL.matcher(source).results().toList()) {
        String level = call.group(1).equals("warn") ? "WARN" : "ERROR";
        List<String> names =
            EVENT.matcher(call.group(2)).results().map(found -> found.group(1)).toList();
        Set<String> dynamicNames = DYNAMIC_NAMES.get(file.getFileName().toString());
        assertThat(names.isEmpty() && dynamicNames == null)
            .as("%s: a call without event=: %s", file, call.group())
            .isFalse();
        assertThat(TRAILING_PUNCTUATION.matcher(call.group(2)).find())
            .as("%s: punctuation after the event name: %s", file, call.group())
            .isFalse();
        names.forEach(name -> events.merge(name, level, LogEventsTest::higher));
        if (names.isEmpty()) {
          dynamicNames.forEach(name -> events.merge(name, level, LogEventsTest::higher));
          dynamicNames.forEach(
              name ->
                  assertThat(source).contains(name.startsWith("disk-") ? name.substring(5) : name));
        }
      }
    }
    return events;
  }

  private static String higher(String one, String other) {
    return one.equals("ERROR") ? one : other;
  }

  // Users match on event names, so released names keep their hyphens; new names use underscores.
  @Test
  void names_withHyphens_areOnlyTheReleasedOnes() throws IOException {
    List<String> released =
        Files.readAllLines(Path.of("src/test/resources/released/events-with-hyphens"));

    assertThat(logged().keySet().stream().filter(name -> name.contains("-")))
        .containsExactlyInAnyOrderElementsOf(released);
  }

  @Test
  void page_listsEveryWarningAndErrorOfTheSourcesAndNoOther() throws IOException {
    Map<String, String> logged = logged();

    assertThat(logged).hasSizeGreaterThan(90);
    assertThat(names("Names of errors"))
        .containsExactlyInAnyOrderElementsOf(withLevel(logged, "ERROR"));
    assertThat(names("Names of warnings"))
        .containsExactlyInAnyOrderElementsOf(withLevel(logged, "WARN"));
  }

  @Test
  void tables_haveOnlyListedEventsOfTheirLevel() throws IOException {
    assertThat(rows("Errors"))
        .isNotEmpty()
        .doesNotHaveDuplicates()
        .isSubsetOf(names("Names of errors"));
    assertThat(rows("Warnings"))
        .isNotEmpty()
        .doesNotHaveDuplicates()
        .isSubsetOf(names("Names of warnings"));
  }

  @Test
  void warningsWithoutAction_areListed() throws IOException {
    String section = section("Warnings");
    String sentence = section.substring(section.indexOf("These warnings need no action:"));
    List<String> quoted = QUOTED.matcher(sentence).results().map(name -> name.group(1)).toList();

    assertThat(quoted).isNotEmpty().isSubsetOf(names("Names of warnings"));
  }

  private static List<String> withLevel(Map<String, String> events, String level) {
    return events.keySet().stream().filter(name -> events.get(name).equals(level)).toList();
  }

  /** Returns the lines of a section's code block. */
  private static List<String> names(String heading) throws IOException {
    return section(heading).lines().filter(line -> !line.startsWith("```")).toList();
  }

  /** Returns the event of each row in a section's table, and fails on a malformed row. */
  private static List<String> rows(String heading) throws IOException {
    List<String> rows = section(heading).lines().filter(line -> line.startsWith("| `")).toList();
    assertThat(rows).allMatch(ROW.asMatchPredicate());
    return rows.stream().map(row -> ROW.matcher(row).replaceFirst("$1")).toList();
  }

  /** Returns the text between a third-level heading and the next heading. */
  private static String section(String heading) throws IOException {
    String[] parts = Files.readString(PAGE).split("\n### " + heading + "\n", -1);
    assertThat(parts).as("the text before and after the heading %s", heading).hasSize(2);
    return parts[1].split("\n#", -1)[0].strip();
  }
}
