package bindery.raft.ratis;

import static bindery.raft.ratis.LoneFollower.FIRST_ENTRY;
import static bindery.raft.ratis.LoneFollower.assertHeld;
import static bindery.raft.ratis.LoneFollower.awaitReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VoteSyncTest {
  @TempDir private Path directory = Path.of("");

  @Test
  void vote_granted_isSavedThenFsyncedThenSent() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      CompletableFuture<RaftStorageMetadata> savedAtFsync = new CompletableFuture<>();
      CompletableFuture<Void> mayFinish = new CompletableFuture<>();
      follower.voteSyncer =
          path -> {
            savedAtFsync.complete(follower.log.loadMetadata());
            awaitReply(mayFinish);
          };

      CompletableFuture<Boolean> vote = follower.vote(2, FIRST_ENTRY, false);

      assertHeld(vote);
      assertThat(awaitReply(savedAtFsync).getVotedFor()).hasToString("n3");
      mayFinish.complete(null);
      assertThat(awaitReply(vote)).isTrue();
    }
  }

  @Test
  void vote_fsyncFails_isNotGranted() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      follower.voteSyncer = VoteSyncTest::failFsync;

      assertThatThrownBy(() -> awaitReply(follower.vote(2, FIRST_ENTRY, false)))
          .hasMessageContaining("cannot fsync the Raft vote in " + directory);
      assertThat(awaitReply(follower.vote(2, FIRST_ENTRY, true))).as("pre-vote").isTrue();
    }
  }

  @Test
  void voteRequest_fsyncFails_isNotSent() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      ManagedChannel channel = follower.connectToOtherMembers();
      try {
        VoteSync votes = new VoteSync(directory, VoteSyncTest::failFsync);
        RequestVoteRequestProto preVote = follower.voteRequest(2, FIRST_ENTRY, true);

        assertThatThrownBy(
                () ->
                    RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(votes)
                        .withDeadlineAfter(TestCluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .requestVote(follower.voteRequest(2, FIRST_ENTRY, false)))
            .hasMessageContaining("cannot fsync the Raft vote");
        RaftServerProtocolServiceGrpc.newStub(channel)
            .withInterceptors(votes)
            .requestVote(preVote, LoneFollower.completing(new CompletableFuture<>()));

        await().atMost(TestCluster.TIMEOUT).until(() -> !follower.voteRequests.isEmpty());
        assertThat(follower.voteRequests).containsExactly(preVote);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  @Tag("slow")
  void election_ofTwoReplicas_fsyncsBothLogDirectories() throws Exception {
    Path dump = directory.resolve("fsyncs.jfr");
    List<String> expected;
    try (Recording recording = new Recording();
        TestCluster cluster = new TestCluster(directory, 2)) {
      recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
      recording.start();
      cluster.startAll();
      recording.dump(dump);
      expected =
          cluster.running().values().stream()
              .map(
                  replica ->
                      ReplicaParts.of(replica).ratis.division().getRaftStorage().getStorageDir())
              .map(storage -> storage.getCurrentDir().toString())
              .toList();
    }

    assertThat(RecordingFile.readAllEvents(dump))
        .filteredOn(VoteSyncTest::isForVote)
        .extracting(event -> event.getString("path"))
        .hasSameElementsAs(expected);
  }

  private static boolean isForVote(RecordedEvent fsync) {
    return fsync.getStackTrace().getFrames().stream()
        .anyMatch(frame -> frame.getMethod().getType().getName().equals(VoteSync.class.getName()));
  }

  private static void failFsync(Path path) throws IOException {
    throw new IOException("Input/output error");
  }
}
