package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.base.NodeApi;
import bindery.cli.admin.ApiFanOut.ComparedReplies;
import bindery.cli.admin.ApiFanOut.Reply;
import bindery.cli.api.ApiArguments;
import bindery.cli.print.FormatArguments;
import bindery.cli.print.OutputFormat;
import bindery.command.BaseCommand;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.v1.CheckStatus;
import bindery.v1.ClusterStatus;
import bindery.v1.Problem;
import bindery.v1.ProveResponse;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code bindery health}, which checks that each node can commit a log entry and read
 * from its store.
 */
@Command(
    name = "health",
    description = {
      "Checks that each node can write and read. The node commits a Raft log entry, applies it, and"
          + " reads from its store. As root on a node, without --server, it checks all members.",
      "Lists each problem with its cause and remedy, and marks those that can cost routes. On a"
          + " terminal, it begins with the console's verdict, and shows each problem once.",
      "Exits with 3 if a node fails, is unreachable, or belongs to another cluster than the others."
          + " A degraded cluster, all other problems, and members that were not checked, are"
          + " warnings."
    },
    footer = {"", "Example: bindery health --server n1 --server n2 --server n3"},
    mixinStandardHelpOptions = true)
public final class HealthCommand extends BaseCommand {
  private static final double MICROS_PER_MILLI = 1e3;

  @Mixin private ApiArguments api = new ApiArguments();

  @Mixin private FormatArguments output = new FormatArguments();

  @Option(
      names = "--fail-on-route-risk",
      description =
          "Also exits with 3 if a problem can cost routes, such as a stopped feeder, or if no source has been fed yet.")
  private boolean failsOnRouteRisk;

  private final boolean isTerminal;

  public HealthCommand(Invocation invocation) {
    isTerminal = invocation.terminal();
  }

  @Override
  public Integer call() throws InterruptedException {
    ComparedReplies<ProveResponse> compared =
        MemberFanOut.callAllAndCompare(api, this::checkHealth, err());
    List<Reply<ProveResponse>> replies = compared.replies();
    Optional<String> clusterError = compared.clusterError();
    List<ProveResponse> responses =
        replies.stream().flatMap(reply -> reply.findResponse().stream()).toList();
    List<ClusterStatus> views = responses.stream().map(ProveResponse::getClusterStatus).toList();
    List<ReportedProblem> problems = ReportedProblem.merge(responses);
    boolean canCostRoutes = problems.stream().anyMatch(ReportedProblem::canCostRoutes);
    int warnings = (int) problems.stream().filter(ReportedProblem::needsAttention).count();
    long failures = replies.size() - responses.stream().filter(HealthCommand::isHealthy).count();
    Optional<String> summary =
        isTerminal
            ? ClusterSummary.verdict(views, canCostRoutes, warnings, failures)
            : ClusterSummary.describe(views, isTerminal, warnings);
    clusterError
        .map(unused -> ClusterComparison.SUMMARY)
        .or(() -> summary)
        .ifPresent(this::printMessage);
    switch (output.format()) {
      case table -> printTable(replies, out());
      case json -> replies.forEach(reply -> out().println(json(reply)));
    }
    out().flush();
    replies.forEach(this::printMessagesOf);
    if (isTerminal) {
      problems.forEach(problem -> printMessage(problem.toLine("")));
    }
    if (clusterError.isPresent()) {
      printMessage("Error: " + clusterError.get());
    } else if (responses.size() == replies.size()) {
      warnOfUncheckedMembers(responses);
    }
    boolean hasFailed =
        failures > 0 || clusterError.isPresent() || (failsOnRouteRisk && canCostRoutes);
    return (hasFailed ? ExitCode.UNHEALTHY : ExitCode.OK).number();
  }

  private ProveResponse checkHealth(AdminClient node) throws ApiException, InterruptedException {
    ProveResponse.Builder response = node.checkHealth().toBuilder();
    // A node cannot know whether its cluster is in use. A caller that asks about routes expects
    // that.
    for (CheckStatus.Builder check : response.getChecksBuilderList()) {
      if (failsOnRouteRisk && check.getName().equals(NodeApi.NEVER_FED_CHECK)) {
        check.setVerdict(CheckStatus.Verdict.WARNING);
        check.getProblemsBuilderList().forEach(problem -> problem.setCanCostRoutes(true));
      }
    }
    return response.build();
  }

  private static void printTable(List<Reply<ProveResponse>> replies, PrintWriter out) {
    try (TableWriter table =
        new TableWriter(out, List.of("NODE", "SERVER", "HEALTH", "REVISION", "COMMIT", "READ"))) {
      for (Reply<ProveResponse> reply : replies) {
        ProveResponse response = reply.response();
        String server = reply.server().toString();
        if (response == null) {
          table.row(List.of("-", server, "unreachable", "-", "-", "-"));
        } else if (!response.getFault().isEmpty()) {
          table.row(List.of(response.getNode(), server, "unhealthy", "-", "-", "-"));
        } else {
          table.row(
              List.of(
                  response.getNode(),
                  server,
                  isHealthy(response) ? "healthy" : "unhealthy",
                  Long.toString(response.getRevision()),
                  millis(response.getCommitMicros()),
                  millis(response.getReadMicros())));
        }
      }
    }
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.1fms", micros / MICROS_PER_MILLI);
  }

  private static boolean isHealthy(ProveResponse response) {
    return response.getFault().isEmpty()
        && response.getChecksList().stream()
            .noneMatch(check -> check.getVerdict() == CheckStatus.Verdict.FAILED);
  }

  private static ObjectNode json(Reply<ProveResponse> reply) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("server", reply.server().toString());
    ProveResponse response = reply.response();
    object.put("answered", response != null);
    object.put("healthy", response != null && isHealthy(response));
    if (response != null) {
      object.put("node", response.getNode());
      ClusterSummary.put(object, response.getClusterStatus());
      object.put("fault", response.getFault());
      object.put("revision", response.getRevision());
      object.put("commit_micros", response.getCommitMicros());
      object.put("read_micros", response.getReadMicros());
      ArrayNode checks = object.putArray("checks");
      for (CheckStatus check : response.getChecksList()) {
        checks
            .addObject()
            .put("name", check.getName())
            .put("verdict", check.getVerdict().name().toLowerCase(Locale.ROOT))
            .put("text", check.getText());
      }
      putProblems(object.putArray("problems"), response);
    }
    return object;
  }

  private static void putProblems(ArrayNode problems, ProveResponse response) {
    for (CheckStatus check : response.getChecksList()) {
      for (Problem problem : check.getProblemsList()) {
        ObjectNode json =
            problems
                .addObject()
                .put("name", problem.getName())
                .put("check", check.getName())
                .put("cause", problem.getCause())
                .put("remedy", problem.getRemedy())
                .put("can_cost_routes", problem.getCanCostRoutes());
        problem.getSourcesList().forEach(json.putArray("sources")::add);
      }
    }
  }

  private void printMessagesOf(Reply<ProveResponse> reply) {
    ProveResponse response = reply.response();
    if (response == null) {
      ApiException failure = reply.failure();
      printMessage("Error: " + (failure == null ? reply.server() : failure.getMessage()));
      return;
    }
    String server = reply.server() + ": ";
    if (!response.getFault().isEmpty()) {
      printMessage("Error: " + server + "node " + response.getNode() + ": " + response.getFault());
    }
    if (!isTerminal) {
      // Scripts expect a line for each node. JSON has the notes, so they need not be repeated.
      boolean printsNotes = output.format() == OutputFormat.table;
      ReportedProblem.of(response).stream()
          .filter(problem -> printsNotes || problem.needsAttention())
          .forEach(problem -> printMessage(problem.toLine(server)));
    }
  }

  private void warnOfUncheckedMembers(List<ProveResponse> responses) {
    Set<String> unchecked = new TreeSet<>();
    responses.forEach(response -> unchecked.addAll(response.getMembersList()));
    responses.forEach(response -> unchecked.remove(response.getNode()));
    if (!unchecked.isEmpty()) {
      printMessage(
          "Warning: members not checked: "
              + String.join(", ", unchecked)
              + " (give each member's API address with --server)");
    }
  }
}
