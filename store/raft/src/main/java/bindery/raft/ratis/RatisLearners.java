package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.CHECK_LEADERSHIP;
import static bindery.raft.ratis.RatisInternals.ELECTION_TIMER;
import static bindery.raft.ratis.RatisInternals.ELECTION_TIMER_STOPPED;
import static bindery.raft.ratis.RatisInternals.FOLLOWER_CATCH_UP;
import static bindery.raft.ratis.RatisInternals.SERVER_ROLE;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/** Works around faults in Ratis 3.3.0's handling of learners, which it calls listeners. */
final class RatisLearners {
  // While a joining node still answers, a voter's pause must not end its download.
  private static final Duration JOINING_SILENCE_MIN = Duration.ofSeconds(15);

  private RatisLearners() {}

  /**
   * Keeps this node's promotion from waiting for its election timer. Call it after each start: a
   * node becomes a learner only then, and keeps that timer until it is promoted.
   *
   * <p>Ratis waits for the timer's thread while it holds the server's lock, which that thread takes
   * at every tick. The wait is unnecessary, because a stopped timer starts no election.
   */
  static void preventPromotionDeadlock(RaftServer.Division division) {
    if (!division.getInfo().isListener()) {
      return;
    }
    Optional<?> timer = (Optional<?>) ELECTION_TIMER.call(SERVER_ROLE.read(division));
    if (timer.isPresent()) {
      ((CompletableFuture<?>) ELECTION_TIMER_STOPPED.read(timer.get())).complete(null);
    }
  }

  /**
   * Marks all current members as caught up in the leader's state, as Ratis does after an election.
   * Call it before each membership change.
   *
   * <p>Ratis never records this for a learner that it has added, even after the promotion. The next
   * addition would wait for that member too, and stop replicating to it if the addition fails.
   */
  static void markMembersJoined(RaftServer.Division division, List<FollowerInfo> followers) {
    // Ratis checks the progress of joining nodes under this lock.
    synchronized (division) {
      for (FollowerInfo follower : followers) {
        if (isMember(division, follower)) {
          FOLLOWER_CATCH_UP.run(follower);
        }
      }
    }
  }

  /**
   * If this follower is joining, makes the leader check whether it has caught up or timed out. If
   * it has fallen silent, the leader also checks that it still has a majority.
   *
   * <p>Ratis runs the first check only after the follower's reply, and when the leader is idle. It
   * skips the second during an addition.
   */
  static void checkIfJoining(
      RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    // An added learner still counts as bootstrapping. With an event in each second, the leader
    // would never be idle, which is when Ratis checks its majority.
    if (!leader.isFollowerBootstrapping(follower) || isMember(division, follower)) {
      return;
    }
    leader.onFollowerSuccessAppendEntries(follower); // only schedules the first check
    if (follower.getLastRpcResponseTime().elapsedTimeMs() > JOINING_SILENCE_MIN.toMillis()) {
      synchronized (division) {
        CHECK_LEADERSHIP.run(leader);
      }
    }
  }

  private static boolean isMember(RaftServer.Division division, FollowerInfo follower) {
    RaftConfiguration members = division.getRaftConf();
    return members.getPeer(follower.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
  }
}
