package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.admin.health.HealthCheck.CheckType;
import bindery.admin.health.SourceWarning;
import bindery.base.NodeApi;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Impact;
import bindery.kea.config.KeaRequirement;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the declared problems with the reference, the API, the alerts and their inhibitions. */
final class ProblemTypeTest {
  private static final Path PROMETHEUS = Checkout.file("deploy", "etc", "prometheus");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!~|!=|=)\"([^\"]*)\"");
  private static final String LOST_QUORUM = "Bindery(NoLeader|ClusterUnavailable)";

  @Test
  void problemsAndFindings_areBuiltOnlyFromDeclarations() throws IOException {
    assertThat(classesWith("\\b(Problem|Finding)\\.newBuilder\\(|ProblemsBuilder\\("))
        .containsExactlyInAnyOrder(
            "bindery.admin.health.HealthCheck",
            "bindery.admin.health.SourceWarning",
            "bindery.feeder.FindingSender");
  }

  @Test
  void reference_statesTheImpactOfEachProblem() throws Exception {
    String page = Files.readString(Checkout.file("docs", "reference", "status.md"));

    for (ProblemType problem : nodeProblems()) {
      // The page has the condition if the occurrences differ.
      String cell = problem.impact().canCostRoutes() ? "yes|only while" : "no|only with";
      assertRow(page, problem, cell);
    }
    for (ProblemType warning : sourceWarnings()) {
      String cell = warning.impact().name().toLowerCase(Locale.ROOT);
      assertRow(page, warning, cell);
    }
  }

  @Test
  void api_listsEachSourceWarning() throws Exception {
    String proto =
        Files.readString(Checkout.file("proto/api/src/main/protobuf/bindery/v1/admin.proto"));
    String list = proto.replaceFirst("(?s).*since it opened its store:\\W+(.*?)\\..*", "$1");

    assertThat(list.split("[,/\\s]+", -1))
        .as("the list of SourceStatus.warnings in admin.proto")
        .containsExactlyInAnyOrderElementsOf(
            sourceWarnings().stream().map(ProblemType::name).toList());
  }

  @Test
  void feederChecks_areInTheManual_andNodesKnowThoseThatCostNoRoutes() throws Exception {
    String manual =
        Files.readString(Checkout.file("docs", "troubleshoot.md"))
            + Files.readString(Checkout.file("docs", "reference", "kea-feeders.md"));
    List<ProblemType> checks = new ArrayList<>(constantsOf(classesWith("\\.ofFeederCheck\\(")));
    Stream.of(KeaRequirement.values()).forEach(check -> checks.add(check.problem()));

    assertThat(checks).map(ProblemType::name).allMatch(name -> manual.contains("`" + name + "`"));
    // A finding does not say whether it costs routes.
    assertThat(checks)
        .filteredOn(check -> check.impact() == Impact.NOTHING)
        .map(ProblemType::name)
        .containsExactly(NodeApi.UPDATE_PATH_CHECK);
  }

  @Test
  void sourceWarnings_each_fireOnlyTheirAlert() throws Exception {
    Map<String, String> selectors =
        yaml("alerts.yaml").findParents("alert").stream()
            .filter(rule -> rule.get("expr").asText().contains("bindery_problem{"))
            .collect(
                Collectors.toMap(
                    rule -> rule.get("alert").asText(),
                    rule -> rule.get("expr").asText().replaceAll(".*\\{(.*)}.*", "$1")));

    for (ProblemType warning : sourceWarnings()) {
      Map<String, String> labels =
          Map.of(
              "check",
              "feed",
              "source",
              "kea1",
              "problem",
              warning.name(),
              "can_cost_routes",
              String.valueOf(warning.impact().canCostRoutes()));
      // Some alerts read another metric.
      assertThat(
              selectors.entrySet().stream()
                  .filter(rule -> matches(rule.getValue(), labels))
                  .map(Map.Entry::getKey))
          .as("the alerts that select %s", warning.name())
          .isEqualTo(Stream.of(warning.alert().name()).filter(selectors::containsKey).toList());
    }
  }

  @Test
  void inhibitions_areThoseThatEachProblemDeclares() throws Exception {
    List<String> alerts = yaml("alerts.yaml").findValuesAsText("alert");
    JsonNode rules = yaml("alertmanager.yaml").get("inhibit_rules");

    for (ProblemType problem : problemsOfNodesAndSources()) {
      String name = problem.name();
      Map<String, String> labels =
          Map.of("alertname", problem.alert().name(), "problem", name, "warning", name);
      List<String> causes = new ArrayList<>();
      for (JsonNode rule : rules) {
        if (matches(rule.get("target_matchers"), labels)) {
          alerts.stream()
              .filter(alert -> matches(rule.get("source_matchers"), Map.of("alertname", alert)))
              .filter(alert -> !alert.matches(LOST_QUORUM))
              .forEach(causes::add);
        }
      }
      assertThat(causes)
          .as("the alerts that inhibit %s in alertmanager.yaml", name)
          .hasSameElementsAs(problem.alert().inhibitedBy());
    }
  }

  private static void assertRow(String page, ProblemType problem, String cell) {
    Pattern row =
        Pattern.compile("(?m)^\\| \\[`" + problem.name() + "`]\\S+ \\| (" + cell + ")\\b");
    assertThat(row.matcher(page).find())
        .as("status.md has a row for %s whose second cell is: %s", problem.name(), cell)
        .isTrue();
  }

  /** Returns the problems that {@code bindery health} can list. */
  static List<ProblemType> problemsOfNodesAndSources() throws Exception {
    return Stream.concat(nodeProblems().stream(), sourceWarnings().stream()).toList();
  }

  private static List<ProblemType> sourceWarnings() throws Exception {
    return declaredBy(SourceWarning.Kind.class, List.of(SourceWarning.Kind.values()));
  }

  private static List<ProblemType> nodeProblems() throws Exception {
    List<CheckType> checks =
        Stream.of(CheckType.values()).filter(check -> check != CheckType.REQUESTORS).toList();
    List<ProblemType> found = declaredBy(CheckType.class, checks);
    found.addAll(constantsOf(classesWith("new ProblemType\\(")));
    return found;
  }

  private static List<ProblemType> constantsOf(List<String> classes) throws Exception {
    List<ProblemType> found = new ArrayList<>();
    for (String name : classes) {
      Class<?> type = Class.forName(name);
      found.addAll(declaredBy(type, List.of(type))); // a static field ignores the instance
    }
    return found;
  }

  private static List<ProblemType> declaredBy(Class<?> type, List<?> instances) throws Exception {
    List<ProblemType> found = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      if (field.getType() == ProblemType.class) {
        field.setAccessible(true);
        for (Object instance : instances) {
          found.add((ProblemType) field.get(instance));
        }
      }
    }
    return found;
  }

  private static List<String> classesWith(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> names = new ArrayList<>();
    for (Path file : Checkout.javaSources("main")) {
      String source = Files.readString(file);
      if ((source.contains("Problem") || source.contains("Finding"))
          && pattern.matcher(source).find()) {
        names.add(file.toString().replaceAll(".*/main/java/|\\.java$", "").replace('/', '.'));
      }
    }
    return names;
  }

  private static boolean matches(JsonNode matchers, Map<String, String> labels) {
    return matchers.valueStream().allMatch(matcher -> matches(matcher.asText(), labels));
  }

  /** Evaluates label matchers as Prometheus does. */
  private static boolean matches(String matchers, Map<String, String> labels) {
    return MATCHER
        .matcher(matchers)
        .results()
        .allMatch(
            each ->
                labels.getOrDefault(each.group(1), "").matches(each.group(3))
                    != each.group(2).startsWith("!"));
  }

  private static JsonNode yaml(String name) throws IOException {
    return new YAMLMapper().readTree(PROMETHEUS.resolve(name).toFile());
  }
}
