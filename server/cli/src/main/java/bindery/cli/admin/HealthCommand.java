package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.cli.admin.ApiFanOut.Reply;
import bindery.cli.api.ApiArguments;
import bindery.command.BaseCommand;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.v1.CheckStatus;
import bindery.v1.Problem;
import bindery.v1.ProveResponse;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code bindery health}, which checks that each node can commit a log entry and read
 * from its store.
 */
@Command(
    name = "health",
    description = {
      "Checks that each node can write and read. The node commits a Raft log entry, applies it, and"
          + " reads from its store.",
      "Lists each problem with its cause and remedy, and marks those that can cost routes.",
      "Exits with 3 if a node fails or is unreachable. A degraded cluster, all other problems, and"
          + " members that were not checked, are warnings."
    },
    footer = {"", "Example: bindery health --server n1 --server n2 --server n3"},
    mixinStandardHelpOptions = true)
public final class HealthCommand extends BaseCommand {
  private static final double MICROS_PER_MILLI = 1e3;

  @Mixin private ApiArguments api = new ApiArguments();

  @Mixin private FormatArguments output = new FormatArguments();

  private final boolean isTerminal;

  public HealthCommand(Invocation invocation) {
    isTerminal = invocation.terminal();
  }

  @Override
  public Integer call() throws InterruptedException {
    List<Reply<ProveResponse>> replies = ApiFanOut.callAll(api, AdminClient::checkHealth);
    ClusterSummary.print(
        replies.stream()
            .flatMap(reply -> reply.findResponse().stream())
            .map(ProveResponse::getClusterStatus)
            .toList(),
        isTerminal,
        err());
    switch (output.format()) {
      case table -> printTable(replies, out());
      case json -> replies.forEach(reply -> out().println(json(reply)));
    }
    out().flush();
    return (reportProblems(replies) ? ExitCode.OK : ExitCode.UNHEALTHY).number();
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

  private void printProblems(String prefix, CheckStatus check) {
    boolean isOk =
        check.getVerdict() != CheckStatus.Verdict.FAILED
            && check.getVerdict() != CheckStatus.Verdict.WARNING;
    if (isOk && !isTerminal) {
      return; // scripts treat output on standard error as a problem
    }
    String level =
        switch (check.getVerdict()) {
          case FAILED -> "Error: ";
          case WARNING -> "Warning: ";
          case OK, VERDICT_UNSPECIFIED, UNRECOGNIZED -> "Note: ";
        };
    String start = level + prefix + check.getName() + ": ";
    if (!isOk && check.getProblemsCount() == 0) { // from an older node
      printMessage(start + check.getText());
    }
    for (Problem problem : check.getProblemsList()) {
      printMessage(
          "%s%s. %s [%s%s]"
              .formatted(
                  start,
                  problem.getCause(),
                  problem.getRemedy(),
                  problem.getName(),
                  problem.getCanCostRoutes() ? ", can cost routes" : ""));
    }
  }

  /** Prints errors and warnings, and returns true if there are no errors. */
  private boolean reportProblems(List<Reply<ProveResponse>> replies) {
    boolean isHealthy = true;
    Set<String> uncheckedMembers = new TreeSet<>();
    for (Reply<ProveResponse> reply : replies) {
      ProveResponse response = reply.response();
      ApiException failure = reply.failure();
      if (response == null) {
        isHealthy = false;
        printMessage("Error: " + (failure == null ? reply.server() : failure.getMessage()));
        continue;
      }
      isHealthy &= isHealthy(response);
      String prefix = reply.server() + ": node " + response.getNode() + ": ";
      if (!response.getFault().isEmpty()) {
        printMessage("Error: " + prefix + response.getFault());
      }
      response.getChecksList().forEach(check -> printProblems(prefix, check));
      uncheckedMembers.addAll(response.getMembersList());
    }
    for (Reply<ProveResponse> reply : replies) {
      reply.findResponse().map(ProveResponse::getNode).ifPresent(uncheckedMembers::remove);
    }
    if (!uncheckedMembers.isEmpty()
        && replies.stream().allMatch(reply -> reply.response() != null)) {
      printMessage(
          "Warning: members not checked: "
              + String.join(", ", uncheckedMembers)
              + " (give each member's API address with --server)");
    }
    return isHealthy;
  }
}
