package bindery.admin.health;

import bindery.base.Member;
import bindery.base.Quorum;
import bindery.model.HostPort;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.raft.peer.PeerConnectivity;
import bindery.util.Plural;
import bindery.v1.ClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Describes the state of the whole cluster as one node sees it. Every member exchanges heartbeats
 * with every other, so followers and learners know as much as the leader.
 *
 * @param reason a sentence that names the affected members, the consequence and what to check
 * @param failuresTolerated how many more voters can fail. A voter that is not ready counts as
 *     failed, because it may be unable to acknowledge log entries
 */
public record ClusterHealth(State state, String reason, int failuresTolerated) {
  /** The states of a cluster, from best to worst. */
  public enum State {
    /** Every member is reachable and ready. */
    HEALTHY,
    /** The cluster is serving, but a member is unreachable or not ready. */
    DEGRADED,
    /** There is no leader, or no member is ready. */
    UNAVAILABLE;

    /** Returns the name used in pages, metrics and command output. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static ClusterHealth of(ReplicaStatus status) {
    List<MemberStatus> members = status.members();
    List<MemberStatus> voters =
        members.stream().filter(member -> !member.member().isLearner()).toList();
    int quorum = Quorum.of(voters.size());
    List<String> parts = new ArrayList<>();
    members.stream()
        .filter(member -> !isReady(member))
        .map(member -> problem(status, member))
        .forEach(parts::add);

    boolean hasLeader = ReplicaHealthChecks.hasLeader(status);
    if (members.stream().noneMatch(member -> hasLeader ? isReady(member) : provesLeader(member))) {
      long reachable = ReplicaHealthChecks.countAvailableVoters(status);
      boolean isAnyWaiting =
          voters.stream().anyMatch(member -> ReplicaHealthChecks.isWaitingToJoin(status, member));
      parts.add(
          0,
          (hasLeader ? "no member is ready" : "there is no leader")
              + ", with "
              + reachable
              + " of "
              + Plural.of(voters.size(), "voter")
              + (isAnyWaiting ? " able to vote (" : " reachable (")
              + quorum
              + " needed)");
      if (isAnyWaiting) {
        parts.add(
            "mount the missing disks, or create a new, empty cluster with bindery node --init");
      }
      return new ClusterHealth(State.UNAVAILABLE, String.join("; ", parts) + advice(members), 0);
    }

    int ready = (int) voters.stream().filter(ClusterHealth::isReady).count();
    int tolerated = Math.max(0, ready - quorum);
    State state = parts.isEmpty() ? State.HEALTHY : State.DEGRADED;
    parts.add(ready + " of " + Plural.of(voters.size(), "voter") + " ready");
    String failure = ready == voters.size() ? "failure" : "more failure";
    parts.add(
        tolerated == 0
            ? "one " + failure + " stops the cluster"
            : "the cluster tolerates " + Plural.of(tolerated, failure));
    return new ClusterHealth(state, String.join("; ", parts) + advice(members), tolerated);
  }

  public static boolean isReady(MemberStatus member) {
    return ReplicaHealthChecks.isRecentlySeen(member)
        && member.report().filter(NodeReport::getReady).isPresent();
  }

  // A member that has just reported that it is ready has a leader, even if this node has none.
  private static boolean provesLeader(MemberStatus member) {
    return !member.self()
        && member.report().filter(NodeReport::getReady).isPresent()
        && member.lastSeenMillis() <= PeerConnectivity.HEARTBEAT_AGE_MAX.toMillis();
  }

  private static String advice(List<MemberStatus> members) {
    List<Member> down =
        members.stream()
            .filter(member -> !ReplicaHealthChecks.isRecentlySeen(member))
            .map(MemberStatus::member)
            .toList();
    if (down.isEmpty()) {
      return "";
    }
    String names = down.stream().map(Member::name).collect(Collectors.joining(" and "));
    // Members on loopback share a host, as in bindery dev, so they have no service of their own and
    // no network between them.
    return down.stream().allMatch(member -> HostPort.parse(member.address()).isLoopback())
        ? "; check the process and the log of " + names
        : "; on "
            + names
            + ", check the service (systemctl status bindery) or container, and the network";
  }

  private static String problem(ReplicaStatus status, MemberStatus member) {
    String name = (member.member().isLearner() ? "learner " : "") + member.member().name();
    if (!ReplicaHealthChecks.isRecentlySeen(member)) {
      return name + " is unreachable";
    }
    if (ReplicaHealthChecks.isWaitingToJoin(status, member)) {
      return name + " has no data, and waits to join";
    }
    List<String> failed =
        member.report().<List<String>>map(NodeReport::getFailedChecksList).orElse(List.of());
    return failed.isEmpty()
        ? name + " is starting"
        : name + " is not ready (failed: " + String.join(", ", failed) + ")";
  }

  public ClusterStatus toProto() {
    return ClusterStatus.newBuilder()
        .setState(
            switch (state) {
              case HEALTHY -> ClusterStatus.State.HEALTHY;
              case DEGRADED -> ClusterStatus.State.DEGRADED;
              case UNAVAILABLE -> ClusterStatus.State.UNAVAILABLE;
            })
        .setReason(reason)
        .setFailuresTolerated(failuresTolerated)
        .build();
  }
}
