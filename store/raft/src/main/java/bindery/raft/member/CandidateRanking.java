package bindery.raft.member;

import bindery.peer.v1.Progress;
import bindery.raft.peer.PeerHeartbeats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ranks voters as candidates for leadership: healthy ones first, then by the most up-to-date log,
 * then by name. Leadership transfers and fast elections share this order. Callers must pass fresh
 * heartbeat replies, since an older one may be from a member that has exited.
 */
final class CandidateRanking {
  /** Sorts the best candidate first. */
  static final Comparator<Candidate> ORDER =
      Comparator.comparing(Candidate::isUnfit)
          .thenComparing(Candidate::lastTerm, Comparator.reverseOrder())
          .thenComparing(Candidate::lastIndex, Comparator.reverseOrder())
          .thenComparing(Candidate::name);

  record Candidate(String name, Progress progress) {
    private boolean isUnfit() {
      return progress.getUnfitToLead();
    }

    private long lastTerm() {
      return progress.getLastTerm();
    }

    private long lastIndex() {
      return progress.getLastIndex();
    }
  }

  private CandidateRanking() {}

  /**
   * Returns the voters that may receive leadership, best first. They must have caught up with the
   * leader's commit index, because no write is accepted during a transfer.
   */
  static List<String> eligibleSuccessors(
      Map<String, PeerHeartbeats.Reply> replies, Set<String> excluded, long committed) {
    return replies.entrySet().stream()
        .filter(
            entry -> !excluded.contains(entry.getKey()) && entry.getValue().isFitToLead(committed))
        .map(entry -> new Candidate(entry.getKey(), entry.getValue().progress()))
        .sorted(ORDER)
        .map(Candidate::name)
        .toList();
  }
}
