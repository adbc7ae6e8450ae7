package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Member;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a learner whose leader has failed after the first entry of its promotion. */
@Tag("slow")
final class RatisConfigurationTest {
  private static final String NODE = "promoted";

  @AutoClose private final TestCluster cluster;
  private final Member leader;
  private final Member learner;

  RatisConfigurationTest(@TempDir Path directory) throws IOException {
    cluster = new TestCluster(directory, 1);
    leader = cluster.members().get(0);
    learner = cluster.joiningMember(NODE);
  }

  @Test
  void jointConfiguration_learnerBecomesACandidate_alsoAfterARestart() throws IOException {
    cluster.start(NODE);
    append(joint());
    await().atMost(TestCluster.TIMEOUT).until(division().getInfo()::isCandidate);

    cluster.stop(NODE);
    cluster.start(NODE);
    await().atMost(TestCluster.TIMEOUT).until(division().getInfo()::isCandidate);
  }

  @Test
  void promotionIsUndone_nodeIsALearnerAgain() throws IOException {
    cluster.with(options -> TestCluster.withElectionTimeout(TestCluster.TIMEOUT, options));
    cluster.start(NODE);
    append(joint());
    await().atMost(TestCluster.TIMEOUT).until(division().getInfo()::isFollower);

    RaftConfigurationProto before =
        RaftConfigurationProto.newBuilder()
            .addPeers(RatisLearnersTest.peer(leader))
            .addListeners(RatisLearnersTest.peer(learner))
            .build();
    assertThat(RatisConfiguration.restore(division(), RatisLearnersTest.entry(2, 1, before)))
        .isTrue();

    await().atMost(TestCluster.TIMEOUT).until(division().getInfo()::isListener);
  }

  private RaftConfigurationProto joint() {
    RaftPeerProto voter = RatisLearnersTest.peer(leader);
    RaftPeerProto promoted = RatisLearnersTest.peer(learner);
    return RaftConfigurationProto.newBuilder()
        .addOldPeers(voter)
        .addOldListeners(promoted)
        .addPeers(voter)
        .addPeers(promoted)
        .build();
  }

  private void append(RaftConfigurationProto configuration) throws IOException {
    assertThat(
            ((RaftServerAsynchronousProtocol) division())
                .appendEntriesAsync(
                    RatisLearnersTest.firstEntry(division(), leader, learner, configuration)))
        .succeedsWithin(TestCluster.TIMEOUT)
        .extracting(AppendEntriesReplyProto::getResult)
        .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
  }

  private RaftServer.Division division() {
    return ReplicaParts.of(cluster.get(NODE)).ratis.division();
  }
}
