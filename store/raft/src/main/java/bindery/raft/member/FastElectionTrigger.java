package bindery.raft.member;

import bindery.base.BackgroundRunner;
import bindery.base.Member;
import bindery.base.PortProbe;
import bindery.model.HostPort;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.RatisServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election without waiting for the election timeout when the leader refuses connections.
 *
 * <p>If the connection to the leader is lost and a new one is refused, the leader's process has
 * usually exited; a firewall that rejects connections looks the same. A leader that is cut off,
 * frozen or without power refuses nothing and is left to the election timeout. The voters that
 * reply become candidates one after the other, in the order of {@link CandidateRanking}, to avoid a
 * split vote. If they are not a majority, none does. Ratis skips the pre-vote for such an election,
 * so it is started only once for each lost connection.
 *
 * <p>Runs on its own thread, which blocks for at most a second.
 */
public final class FastElectionTrigger implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FastElectionTrigger.class);
  // Polling only notices a new leader; a disconnect triggers its own check.
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  // The time allowed for an exiting leader to close all its sockets. Until then, its port may still
  // accept connections.
  private static final Duration PROCESS_EXIT_TIME = Duration.ofMillis(50);
  private static final int CONNECT_TIMEOUT_MILLIS = 500;
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(300);
  private static final long STAGGER_MILLIS = 300; // several times what an election takes

  private final Peers peers;
  private final PeerHeartbeats heartbeats;
  private final RatisServer ratis;
  private final LocalProgress progress;
  private final String node;
  private final BackgroundRunner runner;
  private @Nullable String connectedLeader; // the leader that this node was connected to

  public FastElectionTrigger(
      Peers peers,
      PeerHeartbeats heartbeats,
      RatisServer ratis,
      LocalProgress progress,
      String node) {
    this.peers = peers;
    this.heartbeats = heartbeats;
    this.ratis = ratis;
    this.progress = progress;
    this.node = node;
    runner = new BackgroundRunner("raft-loss-" + node);
  }

  public void start() {
    runner.repeat("leader-loss-check", CHECK_INTERVAL, CHECK_INTERVAL, this::tryCheck);
  }

  private void checkSoon() {
    try {
      var unused = runner.schedule("leader-loss-check", PROCESS_EXIT_TIME, this::tryCheck);
    } catch (RejectedExecutionException e) {
      LOG.debug(
          "event=leader_loss_ignored not checking whether the leader has exited, because"
              + " this node is stopping: {}",
          e.toString()); // shutting down
    }
  }

  private void tryCheck() throws InterruptedException {
    try {
      check();
    } catch (IOException | RuntimeException e) {
      LOG.debug(
          "event=leader_loss_failed cannot check whether the leader has exited; the normal"
              + " election timeout still applies: {}",
          e.toString());
    }
  }

  private void check() throws IOException, InterruptedException {
    String leader = ratis.leader().orElse(node);
    if (leader.equals(node)) {
      connectedLeader = null;
    } else if (peers.client(leader).filter(PeerClient::isConnected).isPresent()) {
      if (!leader.equals(connectedLeader)) {
        connectedLeader = leader;
        peers.client(leader).ifPresent(client -> client.whenDisconnected(this::checkSoon));
      }
    } else if (leader.equals(connectedLeader)) {
      connectedLeader = null;
      onConnectionLost(leader, ratis.term());
    }
  }

  private void onConnectionLost(String leader, long term) throws IOException, InterruptedException {
    Optional<Member> member =
        ratis.members().stream().filter(candidate -> candidate.name().equals(leader)).findFirst();
    if (member.isEmpty()) {
      return;
    }
    HostPort address = HostPort.parse(member.get().address());
    if (!PortProbe.isRefused(
        new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MILLIS)) {
      return;
    }
    List<String> others = new ArrayList<>(peers.otherVoters());
    others.remove(leader);
    List<CandidateRanking.Candidate> candidates = new ArrayList<>();
    candidates.add(new CandidateRanking.Candidate(node, progress.get()));
    heartbeats
        .poll(others, POLL_TIMEOUT)
        .join()
        .forEach(
            (name, reply) ->
                candidates.add(new CandidateRanking.Candidate(name, reply.progress())));
    if (candidates.size() < peers.majority()) {
      return;
    }
    candidates.sort(CandidateRanking.ORDER);
    List<String> order = candidates.stream().map(CandidateRanking.Candidate::name).toList();
    Thread.sleep(STAGGER_MILLIS * order.indexOf(node));
    if (ratis.leader().filter(leader::equals).isPresent() && ratis.term() == term) {
      boolean isCandidate = ratis.startElection(leader, term);
      LOG.info(
          "event=leader_gone the connection to leader {} was lost and {} refuses a new one;"
              + " the leader has probably exited, so an election starts early; candidates in"
              + " election order: {}{}",
          leader,
          address,
          order,
          isCandidate ? "" : "; this node cannot become a candidate");
    }
  }

  @Override
  public void close() {
    runner.close();
  }
}
