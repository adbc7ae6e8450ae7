package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Member;
import bindery.raft.model.MemberChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a former leader that returns with an entry that the cluster has not committed. */
final class TruncatedLogTest {
  @Test
  @Tag("slow")
  void start_voterWasAddedMeanwhile_listsAndKeepsIt(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3)
            .with(options -> TestCluster.withElectionTimeout(Duration.ofSeconds(1), options))
            .startAll()) {
      cluster.makeLeader("n1");
      cluster.awaitApplied(commit(cluster, "n1", "before"));
      appendOnlyLocally(cluster.get("n1"));
      cluster.crash("n1");
      addVoter(cluster, "n4");
      List<Member> members = cluster.get(cluster.leader()).parts().ratis.members();
      long missed = commit(cluster, "n2", "missed");

      cluster.start("n1");
      cluster.awaitApplied(missed);
      cluster.awaitApplied(commit(cluster, "n2", "returned"));

      assertThat(cluster.get("n1").parts().ratis.members()).hasSize(4).isEqualTo(members);
      cluster.makeLeader("n1");
      cluster.awaitApplied(commit(cluster, "n1", "after"));
      assertThat(cluster.get("n2").parts().ratis.members()).isEqualTo(members);
      assertThat(TestCluster.links(cluster.get("n1"))).doesNotContain("uncommitted");
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static void appendOnlyLocally(Replica leader) {
    RaftLog log = leader.parts().ratis.log();
    leader.parts().appenders.suspend(TestCluster.TIMEOUT);
    long index = log.getNextIndex();
    var unused = leader.propose(TestCluster.link("uncommitted"));
    await().atMost(TestCluster.TIMEOUT).until(() -> log.getFlushIndex() >= index);
  }

  private static void addVoter(TestCluster cluster, String name) throws Exception {
    Replica leader = cluster.get(cluster.leader());
    Member member = cluster.joiningMember(name);
    cluster.start(name);
    TestCluster.propose(leader, TestCluster.barrier());
    assertThat(leader.changeMembers(new MemberChange.Add(name, member.address())))
        .succeedsWithin(TestCluster.TIMEOUT);
    assertThat(leader.changeMembers(new MemberChange.Promote(name)))
        .succeedsWithin(TestCluster.TIMEOUT);
  }

  private static long commit(TestCluster cluster, String node, String link) throws Exception {
    return TestCluster.propose(cluster.get(node), TestCluster.link(link)).getRevision();
  }
}
