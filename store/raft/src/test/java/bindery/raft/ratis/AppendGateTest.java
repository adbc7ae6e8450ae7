package bindery.raft.ratis;

import static bindery.raft.ratis.LoneFollower.FIRST_ENTRY;
import static bindery.raft.ratis.LoneFollower.NAME;
import static bindery.raft.ratis.LoneFollower.assertHeld;
import static bindery.raft.ratis.LoneFollower.awaitReply;
import static bindery.raft.ratis.LoneFollower.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AppendGateTest {
  private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";

  @TempDir private Path directory = Path.of("");

  @Test
  void append_truncatesTheLog_keepsItsConfigurations() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      awaitReply(follower.append("n1", 1, FIRST_ENTRY, command(1, 1)));

      awaitReply(
          follower.append(
              "n3",
              2,
              FIRST_ENTRY,
              follower.members(2, 1, NAME, "n1", "n3"),
              follower.members(2, 2, NAME, "n1", "n3", "n4")));

      assertThat(settledVoters(follower)).containsExactlyInAnyOrder(NAME, "n1", "n3", "n4");
    }
  }

  @Test
  void append_truncatesAConfiguration_returnsToTheFormerOne() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      awaitReply(follower.append("n1", 1, FIRST_ENTRY, follower.members(1, 1, NAME, "n1")));

      awaitReply(follower.append("n3", 2, FIRST_ENTRY, command(2, 1)));

      assertThat(settledVoters(follower)).containsExactlyInAnyOrder(NAME, "n1", "n3");
    }
  }

  @Test
  void append_duplicateBeforeAConfiguration_keepsThatConfiguration() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      LogEntryProto resent = command(1, 1);
      awaitReply(follower.append("n1", 1, FIRST_ENTRY, resent, follower.members(1, 2, NAME, "n1")));

      awaitReply(follower.append("n1", 1, FIRST_ENTRY, resent));

      assertThat(settledVoters(follower)).containsExactlyInAnyOrder(NAME, "n1");
    }
  }

  @Test
  void notification_ofDeposedLeader_keepsTheConfiguration() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      awaitReply(follower.append("n3", 2, FIRST_ENTRY, follower.members(2, 1, NAME, "n3", "n4")));

      var reply =
          awaitReply(follower.notifyOfSnapshot("n1", 1, follower.members(0, 0, NAME, "n1", "n3")));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
      assertThat(reply.getTerm()).isEqualTo(2);
      assertThat(follower.voters()).containsExactlyInAnyOrder(NAME, "n3", "n4");
    }
  }

  @Test
  void notification_ofCurrentLeader_setsTheConfiguration() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      awaitReply(follower.notifyOfSnapshot("n1", 1, follower.members(0, 50, NAME, "n1", "n4")));

      assertThat(follower.voters()).containsExactlyInAnyOrder(NAME, "n1", "n4");
    }
  }

  @Test
  @Tag("slow")
  void vote_betweenTermCheckAndAppend_seesTheEntry() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory, Duration.ofSeconds(2))) {
      // The server becomes a candidate just before Ratis checks the append's term. Ratis then waits
      // for the election thread before it appends.
      CodeInjectionForTesting.put(
          BEFORE_APPEND,
          (server, leader, arguments) -> {
            if (server.toString().equals(NAME)) {
              awaitVoteRequests(follower);
            }
            return true;
          });
      var append = follower.append("n1", 1, FIRST_ENTRY, command(1, 1));
      awaitVoteRequests(follower);
      await().atMost(TestCluster.TIMEOUT).until(follower.division.getInfo()::isFollower);

      boolean isGranted = awaitReply(follower.vote(2, FIRST_ENTRY, false));

      assertThat(awaitReply(append).getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(isGranted).as("vote for a candidate without the acknowledged entry").isFalse();
    } finally {
      CodeInjectionForTesting.remove(BEFORE_APPEND);
    }
  }

  // Here the election thread would wait for the silent members for an hour.
  @Test
  void vote_ofCandidateThatWaitsForDeadMembers_delaysNoCall() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      awaitReply(follower.startElection());
      awaitVoteRequests(follower);

      assertThat(awaitReply(follower.vote(3, FIRST_ENTRY, false))).isTrue();
      assertThat(awaitReply(follower.append("n3", 3, FIRST_ENTRY, command(3, 1))).getResult())
          .isEqualTo(AppendResult.SUCCESS);
    }
  }

  @Test
  void callExclusively_whileRunning_admitsOnlyHeartbeatsAndPreVotes() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      List<CompletableFuture<?>> held =
          follower.gate.callExclusively(
              () -> {
                List<CompletableFuture<?>> calls =
                    List.of(
                        follower.append("n1", 1, FIRST_ENTRY, command(1, 1)),
                        follower.notifyOfSnapshot(
                            "n1", 1, follower.members(0, 0, NAME, "n1", "n3")),
                        follower.vote(2, FIRST_ENTRY, false),
                        follower.startElection());
                awaitReply(follower.append("n1", 1, FIRST_ENTRY));
                awaitReply(follower.vote(1, FIRST_ENTRY, true));
                assertHeld(CompletableFuture.anyOf(calls.toArray(CompletableFuture<?>[]::new)));
                return calls;
              });

      held.forEach(LoneFollower::awaitReply);
    }
  }

  private static void awaitVoteRequests(LoneFollower follower) {
    await().atMost(TestCluster.TIMEOUT).until(() -> follower.voteRequests.size() >= 2);
  }

  // A reply can leave before the gate has restored the configuration.
  private static List<String> settledVoters(LoneFollower follower) {
    return follower.gate.callExclusively(follower::voters);
  }
}
