package bindery.raft;

import bindery.model.Member;
import bindery.store.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a replica is started with. There are no defaults here: those of a node stand at its options.
 *
 * @param freeBytesMin with fewer octets free where the data folder is, the node does not lead if
 *     others can, and warns; 0 for however few
 * @param store the store's memory
 * @param initialSettings the cluster settings to seed at the very first start
 * @param tls between the members; empty for none
 */
public record ReplicaOptions(
    Seat seat,
    Timing timing,
    Snapshots snapshots,
    long freeBytesMin,
    StoreOptions store,
    bindery.log.v1.Settings initialSettings,
    Optional<PeerTls> tls) {
  /**
   * Which member of which cluster a replica is, and where.
   *
   * @param cluster the cluster's name; all members must agree, a folder of another is refused
   * @param node this node's name, one of {@code members}
   * @param data the node's data folder; made if missing
   * @param listen host and port to bind for Raft
   * @param members for the first start; afterwards the Raft configuration rules
   * @param isJoining whether an empty folder waits to be added to a running cluster, of which
   *     {@code members} names some beside this node, rather than to found one
   */
  public record Seat(
      String cluster,
      String node,
      Path data,
      String listen,
      List<Member> members,
      boolean isJoining) {
    /** Copies the list. */
    public Seat {
      members = List.copyOf(members);
    }
  }

  /**
   * How long a replica waits for others.
   *
   * @param election the least time without a leader before an election; the most is twice that
   * @param barrier how long a read barrier may take
   */
  public record Timing(Duration election, Duration barrier) {}

  /**
   * When a Raft snapshot is taken, and how much of the log it leaves.
   *
   * @param logBytes take one when the log has grown by that many octets
   * @param interval take one at least that often, if there is anything new
   * @param keptEntries how many of the newest entries the log keeps for members that are behind;
   *     {@link bindery.raft.folder.LogRetention} derives the limits in bytes from it
   */
  public record Snapshots(long logBytes, Duration interval, int keptEntries) {}
}
