package bindery.raft.member;

import bindery.base.FutureFailure;
import bindery.base.Member;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.ratis.RatisServer;
import bindery.raft.ratis.RatisTransferClient;
import bindery.util.NetworkErrors;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership from this node to another voter, one transfer at a time. The voters are
 * polled first and only one that replies is chosen, because no write is accepted during a transfer.
 * Thread-safe.
 */
public final class LeadershipTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration TAKEOVER_TIMEOUT_MAX = Duration.ofSeconds(5);

  /** The longest time that {@link #transferBeforeShutdown} blocks. */
  public static final Duration DURATION_MAX = POLL_TIMEOUT.plus(TAKEOVER_TIMEOUT_MAX);

  private final RatisServer ratis;
  private final RatisTransferClient transfers;
  private final PeerHeartbeats heartbeats;
  private final String node;
  private final Duration takeoverTimeout;

  @GuardedBy("this") private CompletableFuture<String> current = CompletableFuture.completedFuture("");

  private interface SuccessorChoice {
    String choose(Map<String, PeerHeartbeats.Reply> replies, long committed)
        throws MemberChangeRefusedException;
  }

  public LeadershipTransfer(
      RatisServer ratis, PeerHeartbeats heartbeats, String node, Duration electionTimeout) {
    this.ratis = ratis;
    this.transfers = new RatisTransferClient(ratis);
    this.heartbeats = heartbeats;
    this.node = node;
    Duration twoTimeouts = electionTimeout.multipliedBy(2);
    this.takeoverTimeout =
        twoTimeouts.compareTo(TAKEOVER_TIMEOUT_MAX) < 0 ? twoTimeouts : TAKEOVER_TIMEOUT_MAX;
  }

  /**
   * Transfers leadership and waits for the result, at most a few seconds.
   *
   * @param target the successor, or empty for the best by {@link CandidateRanking}; this node's
   *     name does nothing
   * @throws MemberChangeRefusedException if there is no such voter, or it cannot lead
   * @throws ExecutionException if it does not take over within two election timeouts (at most 5 s)
   */
  public void transferTo(String target)
      throws MemberChangeRefusedException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    if (target.equals(node)) {
      return;
    }
    try {
      var unused =
          start(
                  (replies, committed) ->
                      target.isEmpty()
                          ? chooseBest(replies, committed, Set.of(), 1)
                          : requireCaughtUp(replies, committed, target))
              .get(totalTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (FutureFailure.cause(e) instanceof MemberChangeRefusedException refused) {
        throw refused;
      }
      throw e;
    }
  }

  /**
   * Starts a transfer to the best voter by {@link CandidateRanking}. Does not block.
   *
   * @param fitMin how many other voters must be fit to lead, at least 1
   * @return the new leader; fails with a {@link MemberChangeRefusedException} if there is no
   *     candidate, and with another exception if the candidate does not take over
   */
  CompletableFuture<String> transferToBest(Set<String> excluded, int fitMin) {
    return start((replies, committed) -> chooseBest(replies, committed, excluded, fitMin));
  }

  /**
   * Transfers leadership before a shutdown, which spares the others an election timeout. Best
   * effort; blocks no longer than an election would take.
   */
  public void transferBeforeShutdown() {
    try {
      if (ratis.isLeader() && ratis.members().size() > 1) {
        String successor =
            transferToBest(Set.of(), 1).get(totalTimeout().toMillis(), TimeUnit.MILLISECONDS);
        LOG.info(
            "event=leadership_handed_over transferred leadership to {} because {} is stopping",
            successor,
            node);
      }
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      LOG.warn(
          "event=leadership_left {} is stopping and could not transfer leadership first:"
              + " {}; writes pause until the other members elect a leader, and no action is"
              + " needed",
          node,
          NetworkErrors.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration totalTimeout() {
    return POLL_TIMEOUT.plus(takeoverTimeout);
  }

  private synchronized CompletableFuture<String> start(SuccessorChoice choice) {
    if (!current.isDone()) {
      return CompletableFuture.failedFuture(
          new MemberChangeRefusedException(
              "a leadership transfer is already in progress; retry later"));
    }
    // Read before the voters reply. The log continues to grow while a silent voter is awaited, so
    // a later index would make the others appear to be behind.
    long committed = ratis.log().getLastCommittedIndex();
    current =
        heartbeats
            .poll(otherVoters(), POLL_TIMEOUT)
            .thenCompose(
                replies -> {
                  try {
                    return transfers.transferTo(choice.choose(replies, committed), takeoverTimeout);
                  } catch (MemberChangeRefusedException e) {
                    return CompletableFuture.failedFuture(e);
                  }
                });
    return current;
  }

  private String requireCaughtUp(
      Map<String, PeerHeartbeats.Reply> replies, long committed, String target)
      throws MemberChangeRefusedException {
    PeerHeartbeats.Reply reply = replies.get(target);
    if (reply == null || !reply.isCaughtUp(committed)) {
      throw new MemberChangeRefusedException(
          "cannot transfer leadership to "
              + target
              + " (expected a voter that is running and has caught up with the leader)");
    }
    if (heartbeats.listsOtherMembers(reply)) {
      throw new MemberChangeRefusedException(
          "cannot transfer leadership to "
              + target
              + ", because it lists other members than the leader; see bindery health");
    }
    return target;
  }

  private String chooseBest(
      Map<String, PeerHeartbeats.Reply> replies, long committed, Set<String> excluded, int fitMin)
      throws MemberChangeRefusedException {
    List<String> candidates =
        CandidateRanking.eligibleSuccessors(replies, excluded, committed).stream()
            // A new leader's first entry gives its list to the whole cluster.
            .filter(
                name -> !heartbeats.listsOtherMembers(Objects.requireNonNull(replies.get(name))))
            .toList();
    if (candidates.size() < fitMin) {
      List<String> reasons =
          otherVoters().stream()
              .filter(name -> !candidates.contains(name))
              .map(name -> describeIneligible(name, replies, committed, excluded))
              .toList();
      throw new MemberChangeRefusedException(
          "no other voter can become the leader: "
              + (reasons.isEmpty() ? "this node is the only voter" : String.join(", ", reasons)));
    }
    return candidates.get(0);
  }

  private String describeIneligible(
      String name,
      Map<String, PeerHeartbeats.Reply> replies,
      long committed,
      Set<String> excluded) {
    PeerHeartbeats.Reply reply = replies.get(name);
    if (reply == null) {
      return name + " does not respond";
    }
    if (excluded.contains(name)) {
      return name + " is stalled or poorly connected";
    }
    if (heartbeats.listsOtherMembers(reply)) {
      return name + " lists other members";
    }
    if (reply.isCaughtUp(committed)) {
      return name + " has a slow or full disk";
    }
    return name
        + " has applied only entry "
        + reply.progress().getAppliedIndex()
        + " of "
        + committed
        + (reply.progress().getCatchingUp() ? " and is fetching a checkpoint" : "");
  }

  private List<String> otherVoters() {
    return ratis.members().stream()
        .filter(member -> !member.isLearner() && !member.name().equals(node))
        .map(Member::name)
        .toList();
  }
}
