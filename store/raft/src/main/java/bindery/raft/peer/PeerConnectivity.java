package bindery.raft.peer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the voters that this node is connected to in both directions.
 *
 * <p>Every member sends heartbeats on a connection that it opened itself. A reply therefore proves
 * one direction, and a heartbeat from the member proves the other. Both are needed: the leader
 * sends the log on its own connections, and a follower sends read barriers and proposals on the
 * follower's. Both must come from the same start of the member, because a copy of its data
 * directory at another address sends heartbeats too. Thread-safe.
 */
public final class PeerConnectivity {
  /** The age up to which a heartbeat counts. Members send one at least every 2 s. */
  public static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(3);

  private record Sender(String member, long startId) {}

  private final Supplier<List<String>> otherVoters;
  private final LongSupplier nanoTime;
  private final Map<Sender, Long> lastReplyNanos = new ConcurrentHashMap<>();
  private final Map<Sender, Long> lastRequestNanos = new ConcurrentHashMap<>();

  public PeerConnectivity(Supplier<List<String>> otherVoters, LongSupplier nanoTime) {
    this.otherVoters = otherVoters;
    this.nanoTime = nanoTime;
  }

  void replyReceived(String member, long startId) {
    note(lastReplyNanos, new Sender(member, startId));
  }

  public void requestReceived(String member, long startId) {
    note(lastRequestNanos, new Sender(member, startId));
  }

  private void note(Map<Sender, Long> lastNanos, Sender sender) {
    lastNanos.put(sender, nanoTime.getAsLong());
    lastNanos.values().removeIf(last -> !isRecent(last));
  }

  public List<String> connectedVoters() {
    List<String> connected =
        lastReplyNanos.keySet().stream()
            .filter(
                each -> isRecent(lastReplyNanos.get(each)) && isRecent(lastRequestNanos.get(each)))
            .map(Sender::member)
            .toList();
    return otherVoters.get().stream().filter(connected::contains).toList();
  }

  private boolean isRecent(@Nullable Long lastNanos) {
    return lastNanos != null && nanoTime.getAsLong() - lastNanos <= HEARTBEAT_AGE_MAX.toNanos();
  }
}
