package bindery.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the voters that this node is connected to in both directions.
 *
 * <p>Every member sends its hellos on a connection that it opened itself. A reply to this node's
 * hello therefore proves one direction, and a hello from the member proves the other. Both are
 * needed: the leader sends the log on its own connections, and a follower sends read barriers and
 * proposals on the follower's. Thread-safe.
 */
final class PeerConnectivity {
  /** The age up to which a hello counts. Members send one at least every 2 s. */
  static final Duration HELLO_AGE_MAX = Duration.ofSeconds(3);

  private final Supplier<List<String>> otherVoters;
  private final LongSupplier nanos;
  private final Map<String, Long> lastReplyNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> lastRequestNanos = new ConcurrentHashMap<>();

  PeerConnectivity(Supplier<List<String>> otherVoters, LongSupplier nanos) {
    this.otherVoters = otherVoters;
    this.nanos = nanos;
  }

  /** Records that a member replied to a hello from this node. */
  void replyReceived(String member) {
    lastReplyNanos.put(member, nanos.getAsLong());
  }

  /** Records that a hello from a member arrived. */
  void requestReceived(String member) {
    lastRequestNanos.put(member, nanos.getAsLong());
  }

  /** Returns the other voters with a recent hello in each direction. */
  List<String> connectedVoters() {
    return otherVoters.get().stream()
        .filter(voter -> isRecent(lastReplyNanos, voter) && isRecent(lastRequestNanos, voter))
        .toList();
  }

  private boolean isRecent(Map<String, Long> lastNanos, String member) {
    Long last = lastNanos.get(member);
    return last != null && nanos.getAsLong() - last <= HELLO_AGE_MAX.toNanos();
  }
}
