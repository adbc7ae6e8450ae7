package bindery.raft.propose;

import bindery.base.Quorum;
import bindery.peer.v1.ReadIndexReply;
import bindery.raft.model.ProposalException;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the replies to one {@link ReadIndex} request and decides whether a majority confirms the
 * leader's commit index. A majority of the voters, and during a configuration change also of the
 * previous voters, must know no later term than the leader's. Thread-safe.
 */
final class ReadIndexQuorum {
  private final CompletableFuture<ReadIndexReply> outcome = new CompletableFuture<>();

  @GuardedBy("this") private final Map<String, ReadIndexReply> replies = new HashMap<>();

  @GuardedBy("this") private int outstanding;

  ReadIndexQuorum(int memberCount) {
    outstanding = memberCount;
  }

  /** Returns the leader's confirmed reply, or fails once no member is left to confirm it. */
  CompletableFuture<ReadIndexReply> outcome() {
    return outcome;
  }

  /** Records a reply that was produced after the request began. */
  void addReply(String member, ReadIndexReply reply) {
    Optional<ReadIndexReply> confirmed;
    boolean isLast;
    synchronized (this) {
      replies.put(member, reply);
      isLast = --outstanding <= 0;
      Map<String, ReadIndexReply> received = replies;
      confirmed =
          received.values().stream().filter(leader -> isConfirmed(leader, received)).findFirst();
    }
    if (confirmed.isPresent()) {
      outcome.complete(confirmed.get());
    } else if (isLast) {
      fail();
    }
  }

  void addFailure() {
    boolean isLast;
    synchronized (this) {
      isLast = --outstanding <= 0;
    }
    if (isLast) {
      fail();
    }
  }

  private void fail() {
    outcome.completeExceptionally(
        new ProposalException(
            ProposalException.Kind.NO_LEADER, "no quorum confirmed the leader's commit index"));
  }

  private static boolean isConfirmed(ReadIndexReply leader, Map<String, ReadIndexReply> replies) {
    return leader.getLeads()
        && isMajority(leader.getVotersList(), leader.getTerm(), replies)
        && (leader.getVotersBeforeCount() == 0
            || isMajority(leader.getVotersBeforeList(), leader.getTerm(), replies));
  }

  private static boolean isMajority(
      List<String> voters, long term, Map<String, ReadIndexReply> replies) {
    long confirming =
        voters.stream()
            .map(replies::get)
            .filter(reply -> reply != null && reply.getTerm() <= term)
            .count();
    return confirming >= Quorum.of(voters.size());
  }
}
