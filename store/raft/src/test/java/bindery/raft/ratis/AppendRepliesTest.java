package bindery.raft.ratis;

import static bindery.raft.ratis.LoneFollower.FIRST_ENTRY;
import static bindery.raft.ratis.LoneFollower.assertHeld;
import static bindery.raft.ratis.LoneFollower.awaitReply;
import static bindery.raft.ratis.LoneFollower.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AppendRepliesTest {
  private LoneFollower follower;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    follower = new LoneFollower(directory);
  }

  @AfterEach
  void stop() throws IOException {
    follower.close();
  }

  @Test
  void duplicate_beforeTheFsync_isAcknowledgedAfterIt() {
    follower.mayFlush = new CompletableFuture<>();
    LogEntryProto entry = command(1, 1);
    var original = follower.append("n1", 1, FIRST_ENTRY, entry);
    awaitInLog(entry);

    var duplicate = follower.append("n1", 1, FIRST_ENTRY, entry);

    assertHeld(duplicate);
    follower.mayFlush.complete(null);
    assertAcknowledges(original, 1);
    assertAcknowledges(duplicate, 1);
  }

  @Test
  void entry_replacingATruncatedOne_isAcknowledgedAfterItsFsync() {
    awaitReply(follower.append("n1", 1, FIRST_ENTRY, command(1, 1), command(1, 2)));
    follower.mayTruncate = new CompletableFuture<>();
    follower.mayFlush = new CompletableFuture<>();
    LoneFollower.AppendStream stream = follower.openStream("n3", 2);
    var first = stream.send(FIRST_ENTRY, command(2, 1));
    // Ratis postpones the fsync while another entry is queued.
    LogEntryProto next = command(2, 2);
    var second = stream.send(TermIndex.valueOf(2, 1), next);
    awaitInLog(next);

    follower.mayTruncate.complete(null);

    assertHeld(first);
    follower.mayFlush.complete(null);
    assertAcknowledges(first, 1);
    assertAcknowledges(second, 2);
  }

  // Meanwhile the flush index still counts the old entry.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void duplicate_onNewStreamDuringTruncation_isAcknowledgedAfterIt(boolean isCancelled) {
    awaitReply(follower.append("n1", 1, FIRST_ENTRY, command(1, 1)));
    follower.mayTruncate = new CompletableFuture<>();
    LogEntryProto entry = command(2, 1);
    LoneFollower.AppendStream abandoned = follower.openStream("n3", 2);
    var unused = abandoned.send(FIRST_ENTRY, entry);
    awaitInLog(entry);
    if (isCancelled) {
      abandoned.cancel();
    } else {
      abandoned.halfClose();
    }

    var duplicate = follower.append("n3", 2, FIRST_ENTRY, entry);

    assertHeld(duplicate);
    follower.mayTruncate.complete(null);
    assertAcknowledges(duplicate, 1);
  }

  @Test
  void heartbeat_whileAReplyIsHeld_isAnsweredWithoutMatchIndex() {
    follower.mayFlush = new CompletableFuture<>();
    LogEntryProto entry = command(1, 1);
    var unused = follower.append("n1", 1, FIRST_ENTRY, entry);
    awaitInLog(entry);
    LoneFollower.AppendStream stream = follower.openStream("n1", 1);
    assertHeld(stream.send(FIRST_ENTRY, entry));

    assertAcknowledges(stream.send(TermIndex.valueOf(entry)), RaftLog.INVALID_LOG_INDEX);
  }

  private void awaitInLog(LogEntryProto entry) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> follower.log.contains(TermIndex.valueOf(entry)));
  }

  private static void assertAcknowledges(
      CompletableFuture<AppendEntriesReplyProto> reply, long matchIndex) {
    assertThat(awaitReply(reply).getResult())
        .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
    assertThat(awaitReply(reply).getMatchIndex()).isEqualTo(matchIndex);
  }
}
