package bindery.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.Progress;
import bindery.raft.peer.PeerHeartbeats;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CandidateRankingTest {
  private static final long COMMITTED = 5_000;

  private static PeerHeartbeats.Reply at(long term, long index) {
    return new PeerHeartbeats.Reply(0, progress(term, index).build());
  }

  private static Progress.Builder progress(long term, long index) {
    return Progress.newBuilder().setAppliedIndex(index).setLastTerm(term).setLastIndex(index);
  }

  private static List<String> successors(Map<String, PeerHeartbeats.Reply> replies) {
    return CandidateRanking.eligibleSuccessors(replies, Set.of(), COMMITTED);
  }

  @Test
  void eligibleSuccessors_several_areOrderedByLogThenName() {
    assertThat(
            successors(
                Map.of(
                    "n5",
                    at(2, 4_995),
                    "n4",
                    at(2, 4_995),
                    "n3",
                    at(2, 4_999),
                    "n2",
                    at(1, 5_000))))
        .containsExactly("n3", "n4", "n5", "n2");
  }

  // No write is accepted during a leadership transfer.
  @Test
  void eligibleSuccessors_laggingOrFetchingCheckpoint_areOmitted() {
    Progress fetching = progress(2, COMMITTED).setCatchingUp(true).build();
    assertThat(successors(Map.of("n2", at(2, 3_000), "n3", new PeerHeartbeats.Reply(0, fetching))))
        .isEmpty();
  }

  @Test
  void eligibleSuccessors_unhealthyDiskOrExcluded_areOmitted() {
    Progress unfit = progress(2, COMMITTED).setUnfitToLead(true).build();
    assertThat(
            CandidateRanking.eligibleSuccessors(
                Map.of(
                    "n2", new PeerHeartbeats.Reply(0, unfit), "n3", at(2, 4_999), "n4", at(2, 9)),
                Set.of("n3"),
                COMMITTED))
        .isEmpty();
    assertThat(successors(Map.of("n2", new PeerHeartbeats.Reply(0, unfit), "n3", at(2, 4_999))))
        .containsExactly("n3");
  }
}
