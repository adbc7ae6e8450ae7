package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.TimeoutQueue;
import bindery.peer.v1.Identity;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import bindery.raft.ReplicaAssembly;
import bindery.raft.TestCluster;
import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.storage.CheckpointProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads applied indexes from a scripted member, and from real replicas. */
final class AppliedIndexReaderTest {
  private static final Duration LONG = TestCluster.TIMEOUT;
  private static final OptionalLong FROM_HEARTBEAT = OptionalLong.of(99);

  @AutoClose private final ScriptedMember member = new ScriptedMember(/* hasStreams= */ true);

  @AutoClose
  private final PeerClient client = new PeerClient(member.address(), PeerSecurity.PLAINTEXT);

  AppliedIndexReaderTest() throws IOException {}

  private CompletableFuture<OptionalLong> read(Duration timeout) {
    return AppliedIndexReader.orHeartbeat(
        client.poll(ReadIndexRequest.getDefaultInstance(), new TimeoutQueue(timeout)),
        () -> CompletableFuture.completedFuture(FROM_HEARTBEAT));
  }

  private static Identity identity(String node) {
    return Identity.newBuilder().setCluster(TestCluster.NAME).setNode(node).build();
  }

  private static OptionalLong read(TestCluster cluster, String reader, String node) {
    ReplicaAssembly parts = cluster.get(reader).parts();
    return new AppliedIndexReader(identity(reader), parts.peers, parts.heartbeats, LONG)
        .read(node)
        .join();
  }

  private static ReadIndexReply poll(TestCluster cluster, String reader, String node) {
    PeerClient sender = cluster.get(reader).parts().peers.client(node).orElseThrow();
    return sender
        .poll(ReadIndexService.request(identity(reader), node), new TimeoutQueue(LONG))
        .exceptionally(failure -> ReadIndexReply.getDefaultInstance())
        .join();
  }

  @Test
  void read_replyHasTheIndex_sendsNoHeartbeat() {
    CompletableFuture<OptionalLong> index = read(LONG);

    member.next().reply(ReadIndexReply.newBuilder().setAppliedIndex(0).build());

    assertThat(index).succeedsWithin(LONG).isEqualTo(OptionalLong.of(0));
  }

  @Test
  void read_olderMember_usesAHeartbeat() {
    CompletableFuture<OptionalLong> withoutIndex = read(LONG);
    member.next().reply(ReadIndexReply.newBuilder().setTerm(3).build());
    assertThat(withoutIndex).succeedsWithin(LONG).isEqualTo(FROM_HEARTBEAT);

    CompletableFuture<OptionalLong> refused = read(LONG);
    member.next().replies().onCompleted();
    assertThat(refused).succeedsWithin(LONG).isEqualTo(FROM_HEARTBEAT);
  }

  @Test
  void read_timesOut_sendsNoHeartbeatAndFailsNoQuery() {
    CompletableFuture<ReadIndexReply> query =
        client.readIndex(ReadIndexRequest.getDefaultInstance(), new TimeoutQueue(LONG));
    ScriptedMember.Received ofQuery = member.next();

    assertThat(read(Duration.ofMillis(20))).succeedsWithin(LONG).isEqualTo(OptionalLong.empty());

    ofQuery.reply(ReadIndexReply.newBuilder().setTerm(3).build());
    assertThat(query).succeedsWithin(LONG).extracting(ReadIndexReply::getTerm).isEqualTo(3L);
  }

  @Test
  @Tag("slow")
  void read_afterAChangeOfLeader_hasTheFormerLeadersIndex(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.startAll().makeLeader("n1");
      await().atMost(LONG).until(() -> poll(cluster, "n1", "n2").hasAppliedIndex());

      cluster.makeLeader("n2");
      long index = TestCluster.propose(cluster.get("n2"), TestCluster.link("a")).getRevision();

      await().atMost(LONG).until(() -> poll(cluster, "n2", "n1").getAppliedIndex() >= index);
      assertThat(read(cluster, "n2", "n1").orElseThrow()).isGreaterThanOrEqualTo(index);
    }
  }

  @Test
  @Tag("slow")
  void read_followerFetchesACheckpoint_isEmptyAndTheFeedContinues(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.with(TestCluster::withEarlyPurge).startAll().makeLeader("n1");
      cluster.stop("n3");
      cluster.purgeLog();
      CheckpointProvider first = cluster.get("n1").parts().checkpoints;
      CheckpointProvider second = cluster.get("n2").parts().checkpoints;
      long index = 0;
      synchronized (first) { // delays the download from either member
        synchronized (second) {
          CheckpointFetcher fetcher = cluster.start("n3").parts().checkpointFetcher;
          await().atMost(LONG).until(fetcher::isInProgress);

          assertThat(read(cluster, "n1", "n3")).isEmpty();
          for (int entry = 0; entry < 10; entry++) {
            index =
                TestCluster.propose(cluster.get("n1"), TestCluster.paddedCommand(100 << 10))
                    .getRevision();
          }
        }
      }
      long last = index;
      await().atMost(LONG).until(() -> read(cluster, "n1", "n3").orElse(-1) >= last);
    }
  }
}
