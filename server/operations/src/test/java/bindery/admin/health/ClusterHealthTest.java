package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Member;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ApplyLag;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.store.model.AppliedIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterHealthTest {
  // The members are n1, n2 and so on. The observing node is n1.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n1 | ready                           | HEALTHY     | 0 | 1 of 1 voter ready; one failure stops the cluster
             | starting                        | UNAVAILABLE | 0 | there is no leader, with 1 of 1 voter reachable (1 needed); n1 is starting
          n2 | ready ready ready               | HEALTHY     | 1 | 3 of 3 voters ready; the cluster tolerates 1 failure
          n2 | ready ready dead                | DEGRADED    | 0 | n3 is unreachable; 2 of 3 voters ready; one more failure stops the cluster; on n3, check the service (systemctl status bindery) or container, and the network
          n2 | ready ready unseen              | DEGRADED    | 0 | n3 is unreachable; 2 of 3 voters ready; one more failure stops the cluster; on n3, check the service (systemctl status bindery) or container, and the network
          n1 | ready ready lagging             | DEGRADED    | 0 | n3 is not ready (failed: apply-lag); 2 of 3 voters ready; one more failure stops the cluster
          n1 | ready lagging dead              | DEGRADED    | 0 | n2 is not ready (failed: apply-lag); n3 is unreachable; 1 of 3 voters ready; one more failure stops the cluster; on n3, check the service (systemctl status bindery) or container, and the network
             | starting ready ready            | DEGRADED    | 0 | n1 is starting; 2 of 3 voters ready; one more failure stops the cluster
             | leaderless dead dead            | UNAVAILABLE | 0 | there is no leader, with 1 of 3 voters reachable (2 needed); n1 is not ready (failed: quorum); n2 is unreachable; n3 is unreachable; on n2 and n3, check the service (systemctl status bindery) or container, and the network
             | ready late late                 | UNAVAILABLE | 0 | there is no leader, with 3 of 3 voters reachable (2 needed)
             | waiting waiting waiting         | UNAVAILABLE | 0 | there is no leader, with 0 of 3 voters able to vote (2 needed); n1 has no data, and waits to join; n2 has no data, and waits to join; n3 has no data, and waits to join; mount the missing disks, or create a new, empty cluster with bindery node --init
          n1 | ready ready waiting             | DEGRADED    | 0 | n3 has no data, and waits to join; 2 of 3 voters ready; one more failure stops the cluster
          n1 | lagging lagging dead            | UNAVAILABLE | 0 | no member is ready, with 2 of 3 voters reachable (2 needed); n1 is not ready (failed: apply-lag); n2 is not ready (failed: apply-lag); n3 is unreachable; on n3, check the service (systemctl status bindery) or container, and the network
          n1 | ready ready ready ready ready   | HEALTHY     | 2 | 5 of 5 voters ready; the cluster tolerates 2 failures
          n1 | ready ready ready ready dead    | DEGRADED    | 1 | n5 is unreachable; 4 of 5 voters ready; the cluster tolerates 1 more failure; on n5, check the service (systemctl status bindery) or container, and the network
          n1 | ready ready ready dead dead     | DEGRADED    | 0 | n4 is unreachable; n5 is unreachable; 3 of 5 voters ready; one more failure stops the cluster; on n4 and n5, check the service (systemctl status bindery) or container, and the network
          n1 | ready ready ready learner-dead  | DEGRADED    | 1 | learner n4 is unreachable; 3 of 3 voters ready; the cluster tolerates 1 failure; on n4, check the service (systemctl status bindery) or container, and the network
          n1 | ready ready dead learner-ready  | DEGRADED    | 0 | n3 is unreachable; 2 of 3 voters ready; one more failure stops the cluster; on n3, check the service (systemctl status bindery) or container, and the network
          n1 | ready ready local-dead          | DEGRADED    | 0 | n3 is unreachable; 2 of 3 voters ready; one more failure stops the cluster; check the process and the log of n3
          n2 | learner-ready ready ready ready | HEALTHY     | 1 | 3 of 3 voters ready; the cluster tolerates 1 failure
          """)
  void of_members_givesStateAndReason(
      String leader, String members, ClusterHealth.State state, int tolerated, String reason) {
    assertThat(ClusterHealth.of(status(leader == null ? "" : leader, members)))
        .isEqualTo(new ClusterHealth(state, reason, tolerated));
  }

  private static ReplicaStatus status(String leader, String conditions) {
    List<MemberStatus> members = new ArrayList<>();
    for (String condition : conditions.split(" ", -1)) {
      members.add(member(members.size() + 1, condition));
    }
    return new ReplicaStatus(
        ReplicaStatus.Role.FOLLOWER,
        7,
        leader,
        new AppliedIndex(7, 100),
        100,
        ApplyLag.NONE,
        50,
        1,
        4_096,
        20,
        0,
        new ReplicaStatus.Disk(4, 3L << 30, ""),
        members,
        conditions.startsWith("waiting"));
  }

  private static MemberStatus member(int number, String description) {
    String condition = description.replace("learner-", "").replace("local-", "");
    String host = description.startsWith("local-") ? "127.0.0.1" : "10.0.0." + number;
    long lastSeenMillis =
        switch (condition) {
          case "dead" -> 10_001;
          case "late" -> 4_000;
          case "unseen" -> -1;
          default -> number == 1 ? 0 : 500;
        };
    Optional<NodeReport> report =
        switch (condition) {
          case "unseen" -> Optional.empty();
          case "starting" -> Optional.of(NodeReport.getDefaultInstance());
          case "waiting" -> Optional.of(NodeReport.newBuilder().setWaitingToJoin(true).build());
          case "lagging" ->
              Optional.of(NodeReport.newBuilder().addFailedChecks("apply-lag").build());
          case "leaderless" ->
              Optional.of(NodeReport.newBuilder().addFailedChecks("quorum").build());
          default -> Optional.of(NodeReport.newBuilder().setReady(true).build());
        };
    return new MemberStatus(
        new Member("n" + number, host + ":5471", description.startsWith("learner-")),
        0,
        100,
        lastSeenMillis,
        OptionalLong.empty(),
        number == 1,
        report);
  }
}
