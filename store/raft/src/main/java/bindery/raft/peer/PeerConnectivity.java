package bindery.raft.peer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the voters that this node is connected to in both directions.
 *
 * <p>Every member sends heartbeats on a connection that it opened itself. A reply therefore proves
 * one direction, and a heartbeat from the member proves the other. Both are needed: the leader
 * sends the log on its own connections, and a follower sends read barriers and proposals on the
 * follower's. Thread-safe.
 */
public final class PeerConnectivity {
  /** The age up to which a heartbeat counts. Members send one at least every 2 s. */
  public static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(3);

  private final Supplier<List<String>> otherVoters;
  private final LongSupplier nanoTime;
  private final Map<String, Long> lastReplyNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> lastRequestNanos = new ConcurrentHashMap<>();

  public PeerConnectivity(Supplier<List<String>> otherVoters, LongSupplier nanoTime) {
    this.otherVoters = otherVoters;
    this.nanoTime = nanoTime;
  }

  void replyReceived(String member) {
    lastReplyNanos.put(member, nanoTime.getAsLong());
  }

  public void requestReceived(String member) {
    lastRequestNanos.put(member, nanoTime.getAsLong());
  }

  public List<String> connectedVoters() {
    return otherVoters.get().stream()
        .filter(voter -> isRecent(lastReplyNanos, voter) && isRecent(lastRequestNanos, voter))
        .toList();
  }

  private boolean isRecent(Map<String, Long> lastNanos, String member) {
    Long last = lastNanos.get(member);
    return last != null && nanoTime.getAsLong() - last <= HEARTBEAT_AGE_MAX.toNanos();
  }
}
