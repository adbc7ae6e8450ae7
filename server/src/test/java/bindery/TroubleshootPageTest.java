package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.ProblemType;
import bindery.base.ProblemType.Alert;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that every alert, problem and source warning leads to an entry of docs/troubleshoot.md.
 * Regenerate the table of alerts in docs/monitor.md with {@code mvn test -pl server -am
 * -Dtest=TroubleshootPageTest -Dpages.write=true -Dsurefire.failIfNoSpecifiedTests=false}.
 */
final class TroubleshootPageTest {
  private static final Path PAGE = Checkout.file("docs", "troubleshoot.md");
  private static final Path MONITOR = Checkout.file("docs", "monitor.md");
  private static final Path STATUS = Checkout.file("docs", "reference", "status.md");
  private static final Path ALERTS = Checkout.file("deploy", "etc", "prometheus", "alerts.yaml");
  private static final String TABLE_HEADER =
      "| alert | severity | condition | delay | what to do |\n";
  private static final Pattern ENTRY = Pattern.compile("(?m)^### (.+)\n\n((?:- .+\n)+)");

  /** Holds a heading and the list below it, which has lines such as {@code - Alerts: A, B}. */
  private record Entry(String title, String list) {
    List<String> names(String kind) {
      return findAll("(?m)^- " + kind + "s?: (.+)", list).stream()
          .flatMap(line -> findAll("([\\w-]+)", line).stream())
          .toList();
    }

    String link() {
      return "troubleshoot.md#"
          + title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }
  }

  @Test
  void problems_each_haveExactlyOneEntryWithTheirAlert() throws Exception {
    List<ProblemType> problems = ProblemTypeTest.problemsOfNodesAndSources();

    assertThat(documented("Problem"))
        .containsExactlyInAnyOrderElementsOf(
            problems.stream().map(ProblemType::name).distinct().toList());
    for (ProblemType problem : problems) {
      Entry entry = entriesOf("Problem", problem.name()).get(0);
      if (!problem.alert().equals(Alert.NONE)) {
        assertThat(entry.names("Alert")).as(entry.title()).contains(problem.alert().name());
      }
      assertThat(findAll("(?:^See|; see) docs/(troubleshoot.md#[\\w-]+)", problem.remedy()))
          .as("the link in the remedy of %s", problem.name())
          .isSubsetOf(entry.link());
    }
  }

  @Test
  void problems_inTheReference_linkToTheirEntries() throws IOException {
    String reference = Files.readString(STATUS);
    for (Entry entry : entries()) {
      for (String problem : entry.names("Problem")) {
        assertThat(reference).contains("| [`" + problem + "`](../" + entry.link() + ") |");
      }
    }
  }

  @Test
  void events_ofTheEntries_areInTheReference() throws IOException {
    String reference = Files.readString(Checkout.file("docs", "reference", "logs.md"));

    // A name has a line of its own in the lists, or begins an example of a log line.
    assertThat(findAll("(?m)^(?:event=)?([a-z_-]+)(?:$| \\w+=)", reference))
        .containsAll(documented("Event"));
  }

  @Test
  void alerts_each_haveAnEntry() throws IOException {
    assertThat(documented("Alert"))
        .hasSameElementsAs(rules().stream().map(rule -> rule.get("alert").asText()).toList());
  }

  @Test
  void alertTable_matchesTheRules() throws IOException {
    String page = Files.readString(MONITOR);
    StringBuilder expected = new StringBuilder(page.substring(0, page.indexOf(TABLE_HEADER)));
    expected.append(TABLE_HEADER).append("|---|---|---|---|---|\n");
    for (JsonNode rule : rules()) {
      expected.append(row(rule));
    }
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(MONITOR, expected);
    }

    assertThat(Files.readString(MONITOR))
        .as("docs/monitor.md is out of date; regenerate it with -Dpages.write=true")
        .isEqualTo(expected.toString());
  }

  private static String row(JsonNode rule) throws IOException {
    String name = rule.get("alert").asText();
    // Installed copies of the rules link to this anchor, so it must not change.
    String anchor = name.toLowerCase(Locale.ROOT);
    assertThat(rule.at("/annotations/runbook").asText()).isEqualTo("docs/monitor.md#" + anchor);
    List<String> comment = findAll("# (.+)\n +- alert: " + name + "\n", Files.readString(ALERTS));
    assertThat(comment).as("the comment with the condition of %s", name).hasSize(1);
    String delay = rule.path("for").asText("0s");
    List<String> links =
        entriesOf("Alert", name).stream()
            .map(entry -> "[" + entry.title() + "](" + entry.link() + ")")
            .toList();
    // This alert has too many entries for one cell. The table of source warnings links to each.
    String remedy =
        name.equals("BinderySourceIncomplete")
            ? "Look up its label `warning` in [Source warnings](reference/status.md#source-warnings)"
            : String.join("; ", links);
    return "| <a id=\"%s\"></a>%s | %s | %s | %s | %s |\n"
        .formatted(
            anchor,
            name,
            rule.at("/labels/severity").asText(),
            comment.get(0),
            delay.equals("0s") ? "none" : delay,
            remedy);
  }

  private static List<JsonNode> rules() throws IOException {
    return new YAMLMapper().readTree(ALERTS.toFile()).findParents("alert");
  }

  private static List<Entry> entries() throws IOException {
    return ENTRY
        .matcher(Files.readString(PAGE))
        .results()
        .map(found -> new Entry(found.group(1), found.group(2)))
        .toList();
  }

  private static List<Entry> entriesOf(String kind, String name) throws IOException {
    return entries().stream().filter(entry -> entry.names(kind).contains(name)).toList();
  }

  private static List<String> documented(String kind) throws IOException {
    return entries().stream().flatMap(entry -> entry.names(kind).stream()).toList();
  }

  private static List<String> findAll(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }
}
