package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.cli.admin.ApiFanOut.Reply;
import bindery.cli.api.ApiArguments;
import bindery.cli.print.FormatArguments;
import bindery.command.BaseCommand;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.model.HostPort;
import bindery.util.DurationText;
import bindery.v1.MemberStatus;
import bindery.v1.Role;
import bindery.v1.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code bindery status}, which prints each node's view of itself and the cluster. */
@Command(
    name = "status",
    description = {
      "Shows whether the cluster is healthy, degraded or unavailable, then the status of each node,"
          + " one column per node.",
      "Exits with 3 if a node or member is unreachable, there is no leader, or the nodes belong to"
          + " different clusters. Exits with 7 if no node is reachable."
    },
    footer = {"", "Example: bindery status --server n1 --server n2 --server n3"},
    mixinStandardHelpOptions = true)
public final class StatusCommand extends BaseCommand {
  /** A member without a heartbeat for this long counts as unreachable. */
  private static final long HEARTBEAT_TIMEOUT_MILLIS = 10_000;

  @Mixin private ApiArguments api = new ApiArguments();

  @Mixin private FormatArguments output = new FormatArguments();

  private final boolean isTerminal;

  public StatusCommand(Invocation invocation) {
    isTerminal = invocation.terminal();
  }

  @Override
  public Integer call() throws InterruptedException {
    List<Reply<StatusResponse>> replies = ApiFanOut.callAll(api, AdminClient::status);
    List<String> errors = new ArrayList<>();
    for (Reply<StatusResponse> reply : replies) {
      ApiException failure = reply.failure();
      if (failure != null) {
        errors.add(String.valueOf(failure.getMessage()));
      }
      reply.findResponse().ifPresent(status -> errors.addAll(findErrors(reply.server(), status)));
    }
    Optional<String> clusterError = ClusterComparison.findError(replies);
    clusterError.ifPresent(errors::add);
    List<StatusResponse> responses =
        replies.stream().flatMap(reply -> reply.findResponse().stream()).toList();
    boolean anyReached = !responses.isEmpty();
    List<String> warnings = warnings(responses);
    Optional<String> summary =
        ClusterSummary.describe(
            responses.stream().map(StatusResponse::getClusterStatus).toList(),
            isTerminal,
            warnings.size());
    clusterError
        .map(unused -> ClusterComparison.SUMMARY)
        .or(() -> summary)
        .ifPresent(this::printMessage);
    switch (output.format()) {
      case table -> {
        if (anyReached) {
          StatusFormatter.printTable(replies, out());
        }
      }
      case json -> replies.forEach(reply -> out().println(StatusFormatter.json(reply)));
    }
    out().flush();
    warnings.forEach(warning -> printMessage("Warning: " + warning));
    errors.forEach(error -> printMessage("Error: " + error));
    if (!anyReached) {
      return ExitCode.UNREACHABLE.number();
    }
    return (errors.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY).number();
  }

  /** Returns a line for each node's warning. On a terminal, equal warnings share one line. */
  private List<String> warnings(List<StatusResponse> responses) {
    if (!isTerminal) {
      return responses.stream()
          .flatMap(
              status ->
                  status.getWarningsList().stream().map(text -> status.getNode() + ": " + text))
          .toList();
    }
    NodeGrouper<String> grouper = new NodeGrouper<>();
    for (StatusResponse status : responses) {
      for (String text : status.getWarningsList()) {
        grouper.add(status.getNode(), text, text);
      }
    }
    return grouper.groups().stream()
        .map(group -> String.join(", ", group.nodes()) + ": " + group.message())
        .toList();
  }

  private static List<String> findErrors(HostPort server, StatusResponse status) {
    List<String> errors = new ArrayList<>();
    if (status.getLeader().isEmpty()) {
      errors.add(server + ": node " + status.getNode() + " has no leader");
    }
    if (status.getRole() == Role.NOT_SERVING) {
      errors.add(server + ": node " + status.getNode() + " is starting or stopping");
    }
    for (MemberStatus member : status.getMembersList()) {
      if (!isReachable(member)) {
        errors.add(
            "%s: node %s %s from member %s"
                .formatted(server, status.getNode(), describeLastSeen(member), member.getName()));
      }
    }
    return errors;
  }

  /** Returns true if the node has a recent heartbeat from the member; one is due every second. */
  static boolean isReachable(MemberStatus member) {
    return member.getSelf()
        || (member.getHeardMillis() >= 0 && member.getHeardMillis() <= HEARTBEAT_TIMEOUT_MILLIS);
  }

  private static String describeLastSeen(MemberStatus member) {
    return member.getHeardMillis() < 0
        ? "has not yet received a heartbeat"
        : "has received no heartbeat for " + DurationText.format(member.getHeardMillis() / 1_000);
  }
}
