package bindery.console;

import bindery.base.Quorum;
import bindery.model.HostPort;
import bindery.v1.CheckStatus;
import bindery.v1.FeederStatus;
import bindery.v1.MemberStatus;
import bindery.v1.Problem;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import bindery.v1.SyncProgress;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Converts the API's status and health checks to the keys of {@code /status.json}. It names each
 * field that it copies, so a new field of the API cannot show lease data to everyone.
 *
 * @param http this node's HTTP address, from which the other consoles are derived
 * @param access filters all free text and addresses
 */
record ApiStatusJson(
    StatusResponse status,
    List<CheckStatus> checks,
    InetSocketAddress http,
    AccessDecision access) {
  ObjectNode render() {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.put("node", status.getNode()).put("version", status.getVersion());
    root.put("cluster", status.getCluster()).put("revision", status.getRevision());
    root.put("cluster_state", label(status.getClusterStatus().getState()))
        .put("cluster_state_reason", access.filter(status.getClusterStatus().getReason()));
    putChecks(root);
    putMembers(root);
    putSources(root);
    return root;
  }

  private void putChecks(ObjectNode root) {
    root.put(
        "ready",
        checks.stream().noneMatch(check -> check.getVerdict() == CheckStatus.Verdict.FAILED));
    ArrayNode results = root.putArray("checks");
    ArrayNode problems = root.putArray("problems");
    for (CheckStatus check : checks) {
      results
          .addObject()
          .put("name", check.getName())
          .put("verdict", label(check.getVerdict()))
          .put("text", access.filter(check.getText()));
      for (Problem problem : check.getProblemsList()) {
        ObjectNode json =
            problems
                .addObject()
                .put("name", problem.getName())
                .put("verdict", label(check.getVerdict()))
                .put("cause", access.filter(problem.getCause()))
                .put("remedy", problem.getRemedy())
                .put("can_cost_routes", problem.getCanCostRoutes());
        problem.getSourcesList().forEach(json.putArray("sources")::add);
      }
    }
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private void putMembers(ObjectNode root) {
    List<MemberStatus> voters =
        status.getMembersList().stream().filter(member -> !member.getLearner()).toList();
    root.put("leader", status.getLeader()).put("term", status.getTerm());
    root.put("voters", voters.size());
    root.put("voters_heard", voters.stream().filter(MemberStatus::getReachable).count());
    root.put("majority", Quorum.of(voters.size()));
    Optional<MemberStatus> self =
        status.getMembersList().stream().filter(MemberStatus::getSelf).findFirst();
    long newest =
        self.map(MemberStatus::getAppliedIndex).orElse(status.getRevision())
            + status.getApplyLagEntries();
    ArrayNode members = root.putArray("members");
    for (MemberStatus member : status.getMembersList()) {
      ObjectNode json = members.addObject();
      self.filter(own -> !member.getSelf())
          .map(own -> new StatusPageLocator(http, HostPort.parse(own.getRaftAddress())))
          .flatMap(locator -> locator.locate(HostPort.parse(member.getRaftAddress())))
          .ifPresent(page -> json.put("page", "http://" + page + "/"));
      long applied = member.getAppliedIndex();
      json.put("name", member.getName())
          .put("address", member.getRaftAddress())
          .put("self", member.getSelf())
          .put("role", role(member))
          .put("heard", member.getReachable())
          .put("ready", member.getReady())
          .put("heard_millis", member.getHeardMillis())
          .put("lag", applied < 0 ? -1 : Math.max(0, newest - applied));
    }
  }

  private String role(MemberStatus member) {
    if (member.getSelf()) {
      return label(status.getRole());
    }
    if (member.getName().equals(status.getLeader())) {
      return "leader";
    }
    return member.getLearner() ? "learner" : "follower";
  }

  private void putSources(ObjectNode root) {
    ArrayNode sources = root.putArray("sources");
    for (SourceStatus source : status.getSourcesList()) {
      ObjectNode json =
          sources
              .addObject()
              .put("name", source.getName())
              .put("quiet_millis", age(source.getLastItemMillis()))
              .put("lease_millis", age(source.getLastLeaseMillis()))
              .put("heard_millis", source.hasHeardMillis() ? source.getHeardMillis() : -1)
              .put("silent", source.getSilent())
              .put("fed", source.getFed())
              .put("long_running", source.getLongRunning())
              .put("disconnected", source.getDisconnected());
      if (source.hasLagMillis()) {
        json.put("lag_millis", source.getLagMillis());
      }
      if (source.hasSync()) {
        putSync(json.putObject("sync"), source.getSync());
      }
      source.getWarningsList().forEach(json.putArray("warnings")::add);
      ArrayNode feeders = json.putArray("feeders");
      for (FeederStatus feeder : source.getFeedersList()) {
        feeders
            .addObject()
            .put("name", feeder.getName())
            .put("address", access.filter(feeder.getAddress()))
            .put("node", feeder.getNode())
            .put("last_address", access.filter(feeder.getLastAddress()))
            .put("last_node", feeder.getLastNode())
            .put("guest_of", feeder.getGuestOf());
      }
    }
  }

  /** Returns -1 for the time 0, which means never. */
  private long age(long millis) {
    return millis == 0 ? -1 : Math.max(0, status.getClusterTimeMillis() - millis);
  }

  private static void putSync(ObjectNode json, SyncProgress sync) {
    json.put("leases", sync.getLeases()).put("leases_per_second", sync.getLeasesPerSecond());
    if (sync.hasPermille()) {
      json.put("permille", sync.getPermille());
    }
    if (sync.hasSecondsLeft()) {
      json.put("seconds_left", sync.getSecondsLeft());
    }
  }
}
