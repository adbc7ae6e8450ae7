package bindery.raft;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership to the better connected voter that the {@link PartitionDetector} finds. */
final class PartitionTask implements Duty {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionTask.class);

  private final PartitionDetector detector = new PartitionDetector();
  private final Engine engine;
  private final Peers peers;
  private final PeerConnectivity connectivity;
  private final MemberExchange exchange;
  private final StepDown stepDown;

  PartitionTask(
      Engine engine,
      Peers peers,
      PeerConnectivity connectivity,
      MemberExchange exchange,
      StepDown stepDown) {
    this.engine = engine;
    this.peers = peers;
    this.connectivity = connectivity;
    this.exchange = exchange;
    this.stepDown = stepDown;
  }

  @Override
  public void beat() {
    long now = System.nanoTime();
    List<String> voters = peers.otherVoters();
    List<String> connected = connectivity.connectedVoters();
    Set<String> better =
        engine.isLeaderReady()
            ? voters.stream()
                .filter(voter -> isBetterLeader(voter, connected.size(), now))
                .collect(Collectors.toSet())
            : Set.of();
    Set<String> successors = detector.observe(better, now);
    if (successors.isEmpty()) {
      // Fresh reports for the next run: an old one may still list a member that has exited.
      var unused = exchange.ask(better, PeerConnectivity.HELLO_AGE_MAX);
      return;
    }
    LOG.warn(
        "event=partial_partition connections between this leader and {} fail in one or both"
            + " directions; transferring leadership to a better connected voter: {}",
        without(voters, Set.copyOf(connected)),
        successors);
    stepDown.forPartition(without(voters, successors));
  }

  private boolean isBetterLeader(String voter, int ownConnections, long nowNanos) {
    int majority = peers.majority();
    return exchange
        .heard(voter)
        .filter(heard -> nowNanos - heard.nanos() <= PeerConnectivity.HELLO_AGE_MAX.toNanos())
        // The voter's own commit index: this node's has advanced since the voter replied.
        .filter(heard -> heard.isFitToLead(heard.progress().getCommittedIndex()))
        .filter(
            heard ->
                PartitionDetector.isBetterConnected(heard.progress(), ownConnections, majority))
        .isPresent();
  }

  private static Set<String> without(List<String> names, Set<String> excluded) {
    Set<String> rest = new TreeSet<>(names);
    rest.removeAll(excluded);
    return rest;
  }
}
