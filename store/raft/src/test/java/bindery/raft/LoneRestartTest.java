package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.raft.storage.CommitWatermarkFile;
import bindery.store.BindingStore;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which log entries a member applies when it restarts without a quorum. */
class LoneRestartTest {

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void restartAlone_appliesCommittedEntriesOnly(boolean wasEverFlushed, @TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String node = cluster.leader();
      Replica leader = cluster.get(node);
      Path data = cluster.dataDirectory(node);
      Path flushed = directory.resolve("flushed");
      leader.store().checkpoint(flushed);
      long committed = TestCluster.propose(leader, TestCluster.link("committed")).getRevision();
      await().atMost(TestCluster.TIMEOUT).until(() -> CommitWatermarkFile.read(data) >= committed);
      cluster.running().keySet().stream()
          .filter(other -> !other.equals(node))
          .forEach(cluster::crash);
      await().atMost(TestCluster.TIMEOUT).until(() -> !leader.parts().ratis.isLeader());
      long uncommitted = appendLink(leader.parts().ratis.log(), "uncommitted");
      cluster.crash(node);

      // Closing has flushed the store, which a power cut would not do.
      DurableFiles.delete(data.resolve("store"));
      if (wasEverFlushed) {
        DurableFiles.move(flushed, data.resolve("store"));
      }

      assertThat(BindingStore.readAppliedIndex(data.resolve("store")).index())
          .isLessThan(committed);
      Replica alone = cluster.start(node);
      alone.replayed().toCompletableFuture().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

      assertThat(TestCluster.links(alone)).containsExactly("committed");
      assertThat(alone.parts().ratis.log().getNextIndex()).isGreaterThan(uncommitted);
      assertThat(alone.parts().ratis.log().getLastCommittedIndex()).isLessThan(uncommitted);

      for (Member member : cluster.members()) {
        if (!member.name().equals(node)) {
          cluster.start(member.name());
        }
      }
      cluster.awaitApplied(
          TestCluster.propose(cluster.get(node), TestCluster.link("after")).getRevision());
      assertThat(cluster.failures()).isEmpty();
    }
  }

  /** Appends an entry that no other member has, as a leader does after losing its quorum. */
  private static long appendLink(RaftLog log, String name) throws Exception {
    TermIndex last = log.getLastEntryTermIndex();
    LogEntryProto entry =
        LogEntryProto.newBuilder()
            .setTerm(last.getTerm())
            .setIndex(last.getIndex() + 1)
            .setStateMachineLogEntry(
                StateMachineLogEntryProto.newBuilder()
                    .setClientId(ClientId.randomId().toByteString())
                    .setLogData(ByteString.copyFrom(TestCluster.link(name).toByteArray())))
            .build();
    log.appendEntry(entry).get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    return entry.getIndex();
  }
}
