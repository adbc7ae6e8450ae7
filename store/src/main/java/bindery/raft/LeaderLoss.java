package bindery.raft;

import bindery.model.DaemonThreads;
import bindery.model.HostPort;
import bindery.model.Member;
import bindery.model.PortProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election without waiting for the election timeout when the leader refuses connections.
 *
 * <p>If the connection to the leader is lost and a new one is refused, the leader's process has
 * usually exited; a firewall that rejects connections looks the same. A leader that is cut off,
 * frozen or without power refuses nothing and is left to the election timeout. The voters that
 * reply become candidates one after the other, in the order of {@link Succession}, to avoid a split
 * vote. If they are not a majority, none does. Ratis skips the pre-vote for such an election, so it
 * is started only once for each lost connection.
 *
 * <p>Runs on its own thread, which blocks for at most a second.
 */
final class LeaderLoss implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);
  private static final long LOOK_MILLIS = 500; // for a new leader; a lost one tells
  private static final long CLOSE_MILLIS = 50; // from a process's first closed socket to its last
  private static final int CONNECT_MILLIS_MAX = 500;
  private static final Duration ANSWER_MAX = Duration.ofMillis(300);
  private static final long STEP_MILLIS = 300; // several times what an election takes

  private final Peers peers;
  private final MemberExchange members;
  private final Engine engine;
  private final OwnProgress progress;
  private final String node;
  private final ScheduledExecutorService worker;
  private @Nullable String connected; // the leader that this node was connected to

  /** Of the node of that name; does nothing until started. */
  LeaderLoss(
      Peers peers, MemberExchange members, Engine engine, OwnProgress progress, String node) {
    this.peers = peers;
    this.members = members;
    this.engine = engine;
    this.progress = progress;
    this.node = node;
    worker = Executors.newSingleThreadScheduledExecutor(new DaemonThreads("raft-loss-" + node));
  }

  /** Begins, until it is closed. */
  void start() {
    var unused =
        worker.scheduleWithFixedDelay(
            this::safeLook, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void lookSoon() {
    try {
      var unused = worker.schedule(this::safeLook, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=leader_loss_ignored {}", e.toString()); // this node stops
    }
  }

  private void safeLook() {
    try {
      look();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.debug("event=leader_loss_failed {}", e.toString());
    }
  }

  private void look() throws IOException, InterruptedException {
    String leader = engine.leader().orElse(node);
    if (leader.equals(node)) {
      connected = null;
    } else if (peers.client(leader).filter(PeerClient::isConnected).isPresent()) {
      if (!leader.equals(connected)) {
        connected = leader;
        peers.client(leader).ifPresent(client -> client.whenDisconnected(this::lookSoon));
      }
    } else if (leader.equals(connected)) {
      connected = null;
      lost(leader, engine.term());
    }
  }

  private void lost(String leader, long term) throws IOException, InterruptedException {
    Optional<Member> member =
        engine.members().stream().filter(one -> one.name().equals(leader)).findFirst();
    if (member.isEmpty()) {
      return;
    }
    HostPort address = HostPort.parse(member.get().address());
    if (!PortProbe.isRefused(
        new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS_MAX)) {
      return;
    }
    List<String> others = new ArrayList<>(peers.otherVoters());
    others.remove(leader);
    List<Succession.Candidate> candidates = new ArrayList<>();
    candidates.add(new Succession.Candidate(node, progress.get()));
    members
        .ask(others, ANSWER_MAX)
        .join()
        .forEach((name, heard) -> candidates.add(new Succession.Candidate(name, heard.progress())));
    if (candidates.size() < peers.majority()) {
      return;
    }
    candidates.sort(Succession.ORDER);
    List<String> order = candidates.stream().map(Succession.Candidate::name).toList();
    Thread.sleep(STEP_MILLIS * order.indexOf(node));
    if (engine.leader().filter(leader::equals).isPresent() && engine.term() == term) {
      boolean stands = engine.stand(leader, term);
      LOG.info(
          "event=leader_gone the connection to leader {} was lost and {} refuses a new one;"
              + " candidates in election order: {}{}",
          leader,
          address,
          order,
          stands ? "" : "; this node cannot stand for election");
    }
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
