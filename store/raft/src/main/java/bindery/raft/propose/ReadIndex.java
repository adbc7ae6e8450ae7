package bindery.raft.propose;

import bindery.base.TimeoutQueue;
import bindery.peer.v1.Identity;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import bindery.raft.model.Leadership;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.Peers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Obtains the leader's commit index and confirms with a majority that it is current, for
 * linearizable reads (Ongaro, "Consensus: Bridging Theory and Practice", 6.4).
 *
 * <p>Each queried member returns its term; the leader also returns its commit index and the voters.
 * The index is confirmed if, after the request began, a majority of those voters (this node
 * included) knows no later term than the leader's. Terms never decrease, and a newer leader would
 * have raised the term of one of them before committing anything. Unlike Ratis's own read index,
 * this relies on no lease, heartbeat or clock. With three members, a follower needs only the
 * leader's reply.
 *
 * <p>Thread-safe. {@link ReadBarriers} runs one request at a time.
 */
public final class ReadIndex {
  /** The longest wait for replies. Beyond it, waiting for an election is more promising. */
  static final Duration TIMEOUT_MAX = Duration.ofMillis(250);

  private final Identity self;
  private final Supplier<Optional<ReadIndexReply>> localResponder;
  private final Leadership leadership;
  private final Peers peers;
  private final TimeoutQueue timeouts;

  public ReadIndex(
      Identity self,
      Supplier<Optional<ReadIndexReply>> localResponder,
      Leadership leadership,
      Peers peers,
      Duration timeout) {
    this.self = self;
    this.localResponder = localResponder;
    this.leadership = leadership;
    this.peers = peers;
    timeouts = new TimeoutQueue(timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout : TIMEOUT_MAX);
  }

  /** Returns the leader's confirmed reply, or fails within {@link #TIMEOUT_MAX}. */
  CompletableFuture<ReadIndexReply> request() {
    Optional<ReadIndexReply> localReply = localResponder.get();
    Map<String, PeerClient> clients = new HashMap<>();
    for (String name : membersToQuery(localReply.isPresent() && localReply.get().getLeads())) {
      peers.client(name).ifPresent(client -> clients.put(name, client));
    }
    ReadIndexQuorum proof = new ReadIndexQuorum(1 + clients.size());
    localReply.ifPresentOrElse(reply -> proof.addReply(self.getNode(), reply), proof::addFailure);
    clients.forEach(
        (name, client) -> {
          var unused =
              client
                  .readIndex(requestFor(name), timeouts)
                  .whenComplete(
                      (reply, failure) -> {
                        if (failure == null) {
                          proof.addReply(name, reply);
                        } else {
                          proof.addFailure();
                        }
                      });
        });
    return proof.outcome();
  }

  private ReadIndexRequest requestFor(String node) {
    return ReadIndexRequest.newBuilder()
        .setCluster(self.getCluster())
        .setNode(node)
        .setCaller(self.getNode())
        .build();
  }

  private List<String> membersToQuery(boolean isLeader) {
    Optional<String> leader = leadership.leader();
    boolean leaderIsEnough = peers.majority() <= (peers.isVoter() ? 2 : 1);
    return !isLeader && leader.isPresent() && leaderIsEnough
        ? List.of(leader.get())
        : peers.others();
  }
}
