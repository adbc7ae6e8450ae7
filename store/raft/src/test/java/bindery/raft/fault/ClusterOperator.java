package bindery.raft.fault;

import static bindery.raft.fault.SupervisedCluster.eventually;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import bindery.base.Member;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.fault.SupervisedCluster.Violation;
import bindery.raft.model.MemberChange;
import bindery.raft.ratis.RatisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Changes the members and the leader of a {@link SupervisedCluster}, and purges its logs. */
final class ClusterOperator {
  // A replacement polls the voters twice, for 5 s each while one is down.
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration HANDOVER_RETRY_DELAY = Duration.ofMillis(700);
  private static final int ATTEMPTS_MAX = 3;
  private static final int CHANGES_MAX = 30;
  private static final int SEGMENT_BYTES = 64 << 10;
  private static final int KEPT_ENTRIES = 5;

  private final SupervisedCluster cluster;
  private CompletableFuture<?> begunChange = CompletableFuture.completedFuture(true);

  ClusterOperator(SupervisedCluster cluster) {
    this.cluster = cluster;
  }

  /** Waits for one attempt of something that the caller repeats or can do without. */
  static <T> T result(CompletableFuture<T> attempt)
      throws ExecutionException, InterruptedException, TimeoutException {
    return attempt.get(ATTEMPT_TIMEOUT.toMillis(), MILLISECONDS);
  }

  /** Requests changes until exactly these members are committed, whatever was requested before. */
  void changeMembers(Set<Integer> voters, Set<Integer> learners) {
    AtomicBoolean isDone = new AtomicBoolean();
    for (int changes = 0; !isDone.get(); changes++) {
      if (changes == CHANGES_MAX) {
        throw new Violation("the members are not right after " + changes + " successful changes");
      }
      eventually(
          "the members have not changed",
          () -> {
            Replica leader = cluster.leader();
            Optional<MemberChange> next =
                nextChange(leader, committedMembers(leader), voters, learners);
            if (next.isPresent()) {
              request(leader, next.get());
            }
            isDone.set(next.isEmpty());
          });
    }
  }

  // A leader that can call the others, but whose replies are lost, commits updates and can win each
  // election. But a new member cannot fetch its store, so no change is promised under that leader.
  private void request(Replica leader, MemberChange change) throws Exception {
    try {
      result(leader.changeMembers(change));
    } catch (ExecutionException | TimeoutException e) {
      cluster.killIfRepliesAreLost(leader.identity().node());
      throw e;
    }
  }

  // The leader lists the new members as soon as a change begins. Until it ends, a majority of the
  // old voters is needed too.
  private static List<Member> committedMembers(Replica leader) throws Exception {
    RatisServer ratis = ReplicaParts.of(leader).ratis;
    long term = ratis.term();
    var configuration = ratis.division().getRaftConf();
    List<Member> members = ratis.members();
    result(leader.loggedBarrier());
    if (!configuration.getPreviousPeers().isEmpty()
        || !configuration.equals(ratis.division().getRaftConf())
        || !ratis.isLeader()
        || ratis.term() != term) {
      throw new AssertionError("a change or an election is in progress");
    }
    return members;
  }

  private Optional<MemberChange> nextChange(
      Replica leader, List<Member> members, Set<Integer> voters, Set<Integer> learners)
      throws IOException {
    Optional<Member> surplus =
        members.stream()
            .filter(member -> !cluster.names(voters).contains(member.name()))
            .filter(member -> !cluster.names(learners).contains(member.name()))
            .findFirst();
    if (surplus.isPresent() && surplus.get().name().equals(leader.identity().node())) {
      return Optional.of(new MemberChange.MoveLeader(""));
    }
    if (surplus.isPresent() && surplus.get().isLearner()) {
      return Optional.of(new MemberChange.Remove(surplus.get().name()));
    }
    for (int voter : voters) {
      Member wanted = cluster.member(voter);
      if (members.contains(wanted)) {
        continue;
      }
      if (surplus.isPresent()) {
        return Optional.of(
            new MemberChange.Replace(surplus.get().name(), wanted.name(), wanted.address()));
      }
      return Optional.of(
          isListed(wanted, members) ? new MemberChange.Promote(wanted.name()) : addition(voter));
    }
    for (int learner : learners) {
      if (!isListed(cluster.member(learner), members)) {
        return Optional.of(addition(learner));
      }
    }
    return surplus.map(member -> new MemberChange.Remove(member.name()));
  }

  private static boolean isListed(Member wanted, List<Member> members) {
    return members.stream().anyMatch(member -> member.name().equals(wanted.name()));
  }

  private MemberChange addition(int node) throws IOException {
    Member member = cluster.member(node);
    return new MemberChange.Add(member.name(), member.address());
  }

  /** Requests the first change towards these voters, and does not wait for its outcome. */
  void beginChange(Set<Integer> voters) {
    eventually(
        "no leader",
        () -> {
          Replica leader = cluster.leader();
          nextChange(leader, ReplicaParts.of(leader).ratis.members(), voters, Set.of())
              .ifPresent(change -> begunChange = leader.changeMembers(change));
        });
  }

  /** Waits for the request of {@link #beginChange}, and returns whether it has succeeded. */
  boolean awaitBegunChange() {
    return succeeds(() -> result(begunChange));
  }

  private boolean attempt(MemberChange change) {
    eventually("no leader", cluster::leader);
    return succeeds(() -> result(cluster.leader().changeMembers(change)));
  }

  /** Tries to make a node the leader. No verdict depends on it, because an election can follow. */
  void handOver(int node) throws InterruptedException {
    String name = cluster.name(node);
    for (int i = 0; i < ATTEMPTS_MAX; i++) {
      if (cluster
              .node(node)
              .running()
              .filter(each -> ReplicaParts.of(each).ratis.isLeader())
              .isPresent()
          || attempt(new MemberChange.MoveLeader(name))) {
        return;
      }
      // The leader refuses a successor that has not caught up, or not answered a heartbeat yet.
      MILLISECONDS.sleep(HANDOVER_RETRY_DELAY.toMillis());
    }
  }

  /** Makes these nodes delete the log entries that exist now, as far as they keep up. */
  void purgeLogs(Set<Integer> nodes) {
    eventually(
        "no update is accepted",
        () -> {
          Replica leader = cluster.leader();
          result(leader.propose(TestCluster.paddedCommand(SEGMENT_BYTES)));
          for (int i = 0; i <= KEPT_ENTRIES; i++) {
            result(leader.loggedBarrier());
          }
        });
    for (int node : nodes) {
      var unused =
          succeeds(
              () -> {
                result(cluster.replica(node).barrier());
                return result(cluster.replica(node).snapshot());
              });
    }
  }

  private boolean succeeds(Callable<?> action) {
    try {
      action.call();
      return true;
    } catch (Exception | AssertionError e) {
      cluster.log("  failed: " + e.getMessage());
      return false;
    }
  }
}
