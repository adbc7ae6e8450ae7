package bindery.raft.propose;

import bindery.peer.v1.ReadIndexReply;
import bindery.raft.peer.MemberClocks;
import bindery.raft.ratis.CommitIndexNotifier;
import bindery.raft.ratis.LeaderClock;
import bindery.raft.ratis.RatisServer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Builds this node's reply to a {@link ReadIndex} request. The reply has the term and, on a leader
 * that knows the time, the commit index, the voters and the cluster time. A leader also pushes its
 * commit index to the followers, since the requester waits to apply it.
 *
 * <p>Thread-safe. Runs on network threads, so it takes neither the lock of the Ratis server nor
 * that of its log, which are held during disk writes.
 */
public final class ReadIndexResponder implements Supplier<Optional<ReadIndexReply>> {
  private final RatisServer ratis;
  private final MemberClocks clocks;
  private final LeaderClock clock;
  private final CommitIndexNotifier commitNotifier;

  public ReadIndexResponder(
      RatisServer ratis,
      MemberClocks clocks,
      LeaderClock clock,
      CommitIndexNotifier commitNotifier) {
    this.ratis = ratis;
    this.clocks = clocks;
    this.clock = clock;
    this.commitNotifier = commitNotifier;
  }

  /** Returns the current reply, or empty while Ratis is not running. */
  @Override
  public Optional<ReadIndexReply> get() {
    if (!ratis.isRunning()) {
      return Optional.empty();
    }
    long term = ratis.term();
    ReadIndexReply.Builder reply = ReadIndexReply.newBuilder().setTerm(term);
    if (!ratis.isLeaderReady() || !clocks.isKnown()) {
      return Optional.of(reply.build());
    }
    long committed = ratis.log().getLastCommittedIndex();
    RaftConfiguration configuration = ratis.division().getRaftConf();
    reply
        .setCommittedIndex(committed)
        .setClusterTimeMillis(clock.nextTimestamp())
        .addAllVoters(names(configuration.getCurrentPeers(RaftPeerRole.FOLLOWER)))
        .addAllVotersBefore(names(configuration.getPreviousPeers(RaftPeerRole.FOLLOWER)));
    // If this node still leads in that term, all values were read while it did.
    if (!ratis.isLeaderReady() || ratis.term() != term) {
      return Optional.of(ReadIndexReply.newBuilder().setTerm(ratis.term()).build());
    }
    commitNotifier.notifyCommitted(committed);
    return Optional.of(reply.setLeads(true).build());
  }

  private static List<String> names(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> peer.getId().toString()).toList();
  }
}
