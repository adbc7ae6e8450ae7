package bindery.raft.task;

import bindery.raft.model.PeriodicTask;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.FollowerAppenders;
import bindery.raft.ratis.FollowerAppenders.Delivery;
import bindery.raft.ratis.RatisServer;
import bindery.util.DaemonThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the Raft connections that a {@link ConnectionStallDetector} finds stalled, and makes a
 * leader step down if its entries still do not reach a majority. Must run once a second.
 *
 * <p>Heartbeats have connections of their own and are small. They still pass if a firewall has
 * forgotten another connection, or if the network drops large packets.
 *
 * <p>The measure is arrival, not commit: a follower's heartbeat reply names the end of its log
 * before the fsync. A slow disk therefore does not look like a broken network.
 *
 * <p>The cost is that a line that needs more than 3 s for 256 KiB looks broken at first, until the
 * timeout has grown. With TLS, a path that drops large packets can also block the handshake of a
 * renewed connection.
 */
public final class ConnectionStallTask implements PeriodicTask {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionStallTask.class);
  // Enough for the followers to notice the silence, and for a second election after a split vote.
  private static final int SUSPENDED_ELECTION_TIMEOUTS = 8;

  private final Map<String, ConnectionStallDetector> detectors = new HashMap<>();
  private final RatisServer ratis;
  private final FollowerAppenders appenders;
  private final Peers peers;
  private final Duration electionTimeout;
  private final ThreadFactory threads;

  public ConnectionStallTask(
      RatisServer ratis, FollowerAppenders appenders, Peers peers, Duration electionTimeout) {
    this.ratis = ratis;
    this.appenders = appenders;
    this.peers = peers;
    this.electionTimeout = electionTimeout;
    threads = new DaemonThreads("raft-renew-" + peers.self());
  }

  @Override
  public void run() {
    List<String> others = peers.others();
    detectors.keySet().retainAll(others);
    boolean hasLeader = ratis.leader().isPresent();
    Map<String, Delivery> pending = appenders.pendingDeliveries();
    for (String member : others) {
      ConnectionStallDetector detector = detector(member);
      Delivery delivery = pending.get(member);
      if (hasLeader && delivery == null) {
        detector.observeHealthy();
      } else if (ratis.isConnected(member)) { // an attempt to connect must not be interrupted
        if (delivery == null && detector.observeNoLeader()) {
          renew(member, "this node has known no leader");
        } else if (delivery != null && detector.observePending(delivery)) {
          renew(member, "no log entry has reached it");
        }
      }
    }
    if (ratis.isLeader()) {
      stepDownIfCutOff();
    }
  }

  private ConnectionStallDetector detector(String member) {
    return detectors.computeIfAbsent(member, name -> new ConnectionStallDetector(electionTimeout));
  }

  private void renew(String member, String reason) {
    LOG.info(
        "event=raft_connections_renewed reconnecting to member {}, because {} for {} s",
        member,
        reason,
        detector(member).stalledSeconds());
    // Closing a connection can block for seconds, which must not delay the other members.
    threads.newThread(() -> ratis.reconnect(member)).start();
  }

  private void stepDownIfCutOff() {
    List<String> cutOff =
        peers.otherVoters().stream()
            .filter(voter -> detector(voter).receivesOnlyHeartbeats() && ratis.isConnected(voter))
            .toList();
    // Stepping down helps only if the voters that get no entries form a majority on their own.
    if (cutOff.size() < peers.majority()) {
      return;
    }
    LOG.warn(
        "event=leader_cannot_replicate members {} answer heartbeats, but log entries do not reach"
            + " them, even on new connections; this leader steps down, so that they elect another;"
            + " check the MTU and the bandwidth between the members",
        cutOff);
    appenders.suspend(electionTimeout.multipliedBy(SUSPENDED_ELECTION_TIMEOUTS));
    detectors.values().forEach(ConnectionStallDetector::observeHealthy);
  }
}
