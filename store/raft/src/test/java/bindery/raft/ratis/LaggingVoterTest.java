package bindery.raft.ratis;

import static bindery.raft.ratis.LoneFollower.FIRST_ENTRY;
import static bindery.raft.ratis.LoneFollower.awaitReply;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the votes for n3 of a member whose last entry, 1 of term 1, does not list n3. */
final class LaggingVoterTest {
  private static final TermIndex LATER_ENTRY = TermIndex.valueOf(1, 5);

  @AutoClose private final LoneFollower node;

  LaggingVoterTest(@TempDir Path directory) throws IOException {
    node = new LoneFollower(directory);
    awaitReply(node.append("n1", 1, FIRST_ENTRY, node.members(1, 1, LoneFollower.NAME, "n1")));
  }

  @Test
  void vote_longerLog_isGrantedAndSaved() throws IOException {
    assertThat(awaitReply(node.vote(2, LATER_ENTRY, false))).isTrue();

    var saved = node.division.getRaftStorage().getMetadataFile().getMetadata();
    assertThat(saved.getTerm()).isEqualTo(2);
    assertThat(saved.getVotedFor()).hasToString("n3");
  }

  @Test
  void vote_shorterLog_isRefusedAndKeepsTheTerm() {
    assertThat(awaitReply(node.vote(2, FIRST_ENTRY, false))).isFalse();
    assertThat(node.division.getInfo().getCurrentTerm()).isEqualTo(1);
  }

  @Test
  void vote_afterAnotherVote_isGrantedOnlyInALaterTerm() {
    awaitReply(node.startElection());

    assertThat(awaitReply(node.vote(1, LATER_ENTRY, false))).isFalse();
    assertThat(awaitReply(node.vote(2, LATER_ENTRY, false))).isFalse();
    assertThat(awaitReply(node.vote(3, LATER_ENTRY, false))).isTrue();
    assertThat(node.division.getInfo().isFollower()).isTrue();
  }

  @Test
  void preVote_isGrantedOnlyWithoutALeader_andChangesNothing() {
    assertThat(awaitReply(node.vote(1, LATER_ENTRY, true))).isFalse();

    awaitReply(node.startElection());
    assertThat(awaitReply(node.vote(2, LATER_ENTRY, true))).isTrue();
    assertThat(node.division.getInfo().isCandidate()).isTrue();
  }
}
