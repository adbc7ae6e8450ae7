package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.command.TableWriter;
import bindery.v1.MemberStatus;
import bindery.v1.StatusResponse;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Implements {@code bindery member list}, which prints the cluster members as seen by one node. */
@Command(
    name = "list",
    description = {
      "Lists the members as the queried node sees them. Shows each member's Raft address, role, lag"
          + " in log entries (BEHIND) and last heartbeat (HEARD)."
    },
    footer = {"", "Example: bindery member list --server n1"},
    mixinStandardHelpOptions = true)
public final class MemberListCommand extends ListCommand<StatusResponse> {
  @Override
  StatusResponse fetch(ServerList servers, Duration timeout)
      throws ApiException, InterruptedException {
    return new AdminClient(servers, timeout).status();
  }

  @Override
  Stream<String> toJsonLines(StatusResponse status) {
    return status.getMembersList().stream().map(member -> json(status, member));
  }

  @Override
  void printTable(StatusResponse status, PrintWriter out) {
    List<String> headings = List.of("NAME", "RAFT", "ROLE", "BEHIND", "HEARD");
    try (TableWriter table = new TableWriter(out, headings)) {
      for (MemberStatus member : status.getMembersList()) {
        long lag = lag(status, member);
        table.row(
            List.of(
                member.getName(),
                member.getRaftAddress(),
                role(status, member),
                lag < 0 ? "-" : Long.toString(lag),
                lastSeen(member)));
      }
    }
  }

  private static String role(StatusResponse status, MemberStatus member) {
    if (member.getLearner()) {
      return "learner";
    }
    return member.getName().equals(status.getLeader()) ? "leader" : "voter";
  }

  /** Returns the member's lag in log entries, or -1 if it has never been seen. */
  private static long lag(StatusResponse status, MemberStatus member) {
    return member.getHeardMillis() < 0
        ? -1
        : Math.max(0, status.getCommittedIndex() - Math.max(0, member.getAppliedIndex()));
  }

  private static String lastSeen(MemberStatus member) {
    long millis = member.getHeardMillis();
    if (member.getSelf()) {
      return "itself";
    }
    return millis < 0 ? "never" : String.format(Locale.ROOT, "%.1fs ago", millis / 1e3);
  }

  private static String json(StatusResponse status, MemberStatus member) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("name", member.getName());
    object.put("raft_address", member.getRaftAddress());
    object.put("role", role(status, member));
    long lag = lag(status, member);
    if (lag >= 0) {
      object.put("behind", lag);
      object.put("heard_millis", member.getHeardMillis());
    }
    return object.toString();
  }
}
