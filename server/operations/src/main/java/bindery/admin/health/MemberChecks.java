package bindery.admin.health;

import bindery.base.Member;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Alert;
import bindery.base.ProblemType.Impact;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Explains why members cannot work together although they run: one has another data directory or
 * another list of members, or is not at the address that the cluster has stored.
 *
 * <p>An address that looks wrong can still work, as with a host name in place of its IP address, or
 * a tunnel. So it is a problem only while the connection fails.
 *
 * @param configured the option {@code members}
 * @param stored the members of the Raft configuration
 */
public record MemberChecks(List<Member> configured, List<MemberStatus> stored) {
  // If these cost routes, a readiness check fails as well and says so.
  private static final ProblemType MEMBER_DIRECTORY =
      new ProblemType(
          "member-directory",
          Impact.NOTHING,
          Alert.NONE,
          "member {} has started with another data directory than its own, so this node ignores it",
          "Stop that member, mount its disk, and start it again; see"
              + " docs/troubleshoot.md#a-member-has-another-data-directory");
  private static final ProblemType MEMBER_LIST =
      new ProblemType(
          "member-list",
          Impact.NOTHING,
          Alert.NONE,
          "member {} lists other members than the leader, so it could elect a second leader",
          "Run bindery move-leader, because a new leader sends its list to all members; see"
              + " docs/troubleshoot.md#a-member-lists-other-members");
  private static final ProblemType MEMBER_ADDRESS =
      new ProblemType(
          "member-address",
          Impact.NOTHING,
          Alert.NONE,
          ProblemType.OWN_TEXT,
          "See docs/troubleshoot.md#a-member-has-another-address");
  private static final ProblemType RAFT_LOOPBACK =
      new ProblemType(
          "raft-loopback",
          Impact.NOTHING,
          Alert.NONE,
          ProblemType.OWN_TEXT,
          "See docs/troubleshoot.md#the-raft-port-is-on-loopback");

  /** Returns a warning for each member whose configured address is not the stored one. */
  public List<String> addressWarnings() {
    return stored.stream().flatMap(member -> addressWarning(member).stream()).toList();
  }

  private Optional<String> addressWarning(MemberStatus status) {
    if (stored.size() == 1) {
      return Optional.empty(); // nobody uses the address
    }
    Member member = status.member();
    return configured.stream()
        .filter(own -> own.name().equals(member.name()) && !own.address().equals(member.address()))
        .findFirst()
        .map(
            own ->
                String.format(
                    "member %s has the address %s in the option members, but the cluster uses its"
                        + " stored address %s; if the host has moved, replace the member (bindery"
                        + " member replace), or else write the stored address in members",
                    member.name(), own.address(), member.address()));
  }

  /** Returns a problem for each of the members whose list differs from the leader's. */
  public static List<Problem> listProblems(List<String> differing) {
    return differing.stream().map(member -> HealthCheck.problem(MEMBER_LIST, member)).toList();
  }

  /**
   * Returns the current problems.
   *
   * @param refused the members that run with another data directory
   * @param isReached whether any other voter exchanges heartbeats with this node in both directions
   * @param loopbackWarning present if this node's Raft port is on loopback and a member is not
   */
  public List<Problem> problems(
      List<String> refused, boolean isReached, Optional<String> loopbackWarning) {
    List<Problem> problems = new ArrayList<>();
    refused.forEach(member -> problems.add(HealthCheck.problem(MEMBER_DIRECTORY, member)));
    for (MemberStatus member : stored) {
      if (member.self() ? !isReached : !ReplicaHealthChecks.isRecentlySeen(member)) {
        addressWarning(member)
            .ifPresent(cause -> problems.add(HealthCheck.problem(MEMBER_ADDRESS, cause)));
      }
    }
    if (!isReached) {
      loopbackWarning.ifPresent(cause -> problems.add(HealthCheck.problem(RAFT_LOOPBACK, cause)));
    }
    return problems;
  }
}
