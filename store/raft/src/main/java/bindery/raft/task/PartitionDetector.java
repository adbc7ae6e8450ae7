package bindery.raft.task;

import bindery.peer.v1.Progress;
import bindery.util.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a partial network partition makes another voter a better leader than this node.
 *
 * <p>Raft keeps a leader for as long as a majority receives its log, even if followers cannot
 * connect to it and therefore cannot answer queries. A voter is a better leader if it is connected
 * to a majority and to strictly more voters than the leader. Each transfer raises that number, so
 * transfers end while the network stays as it is. A dead member lowers every node's number alike.
 *
 * <p>The voter must stay better for a delay. This hides late heartbeats, and the moments in which
 * one node has noticed a member's exit or return and another has not. The delay doubles with each
 * transfer, so that an unstable network cannot keep moving the leader. Not thread-safe.
 *
 * <p>Traffic is never relayed or sent over a reverse connection, so a node that accepts no
 * connections cannot answer. Followers that are partitioned from the leader refuse queries for
 * about 10 s.
 */
final class PartitionDetector {
  private static final Duration DELAY_MIN = Duration.ofSeconds(4);
  private static final Duration DELAY_MAX = Duration.ofMinutes(5);
  private static final Duration DELAY_RESET_AFTER = Duration.ofMinutes(15);

  private final Map<String, Long> betterSinceNanos = new HashMap<>();
  private Duration delay = DELAY_MIN;
  private long transferNanos;

  /**
   * Returns whether a voter is better connected than the leader.
   *
   * @param leaderConnections the number of other voters that the leader is connected to
   */
  static boolean isBetterConnected(Progress voter, int leaderConnections, int majority) {
    int connections = voter.getConnectedVotersCount();
    return connections > leaderConnections && connections + 1 >= majority;
  }

  /**
   * Takes one observation. If the result is not empty, the caller must attempt a transfer.
   *
   * @param better the voters that are better connected than the leader now, and fit to lead
   * @return those that have been so in every observation for the whole delay
   */
  Set<String> observe(Set<String> better, long nowNanos) {
    if (nowNanos - transferNanos > DELAY_RESET_AFTER.toNanos()) {
      delay = DELAY_MIN;
    }
    betterSinceNanos.keySet().retainAll(better);
    Set<String> successors = new TreeSet<>();
    for (String voter : better) {
      if (nowNanos - betterSinceNanos.computeIfAbsent(voter, name -> nowNanos) >= delay.toNanos()) {
        successors.add(voter);
      }
    }
    if (!successors.isEmpty()) {
      betterSinceNanos.clear();
      transferNanos = nowNanos;
      delay = Backoff.longer(delay, DELAY_MAX);
    }
    return successors;
  }
}
