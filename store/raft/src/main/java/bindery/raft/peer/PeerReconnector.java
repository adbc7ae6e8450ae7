package bindery.raft.peer;

import bindery.model.DaemonThreads;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets Ratis's connection to a member that answers heartbeats again after an outage.
 *
 * <p>If a member moves and its old address drops packets, the kernel keeps Ratis's connection for
 * about 15 minutes. Ratis also backs off for up to two minutes between connection attempts.
 * Heartbeats recover from both within seconds.
 *
 * <p>An outage counts from the first unanswered heartbeat, so that a pause of this node is not
 * mistaken for one. Thread-safe. Reconnecting can block for seconds, so it runs on a dedicated
 * thread.
 */
public final class PeerReconnector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerReconnector.class);
  private static final Duration OUTAGE_MIN = Duration.ofSeconds(5);
  private static final int UNANSWERED_MIN = 2;

  private final Map<String, Outage> outages = new ConcurrentHashMap<>();
  private final Set<String> reconnecting = ConcurrentHashMap.newKeySet();
  private final ExecutorService worker;

  private record Outage(long sinceNanos, int heartbeats) {}

  private volatile Consumer<String> reconnect = member -> {};

  public PeerReconnector(String node) {
    worker = Executors.newSingleThreadExecutor(new DaemonThreads("raft-return-" + node));
  }

  public void start(Consumer<String> connect) {
    reconnect = connect;
  }

  /** Records that the heartbeat sent at that {@link System#nanoTime} was not answered. */
  void onNoReply(String member, long sentNanos) {
    outages.merge(
        member,
        new Outage(sentNanos, 1),
        (before, latest) -> new Outage(before.sinceNanos(), before.heartbeats() + 1));
  }

  void onReply(String member, long nowNanos) {
    Outage before = outages.remove(member);
    if (before == null
        || before.heartbeats() < UNANSWERED_MIN
        || nowNanos - before.sinceNanos() <= OUTAGE_MIN.toNanos()
        || !reconnecting.add(member)) {
      return;
    }
    try {
      worker.execute(() -> reconnectTo(member));
    } catch (RejectedExecutionException e) {
      LOG.debug(
          "event=member-return-ignored {}: {}; not reconnecting to this member, because"
              + " this node is stopping",
          member,
          e.toString()); // shutting down
    }
  }

  private void reconnectTo(String member) {
    try {
      reconnect.accept(member);
      LOG.info(
          "event=member-returned member {} answers peer heartbeats again; reconnecting to it for"
              + " Raft replication",
          member);
    } catch (RuntimeException e) {
      LOG.debug(
          "event=member-return-failed {}: {}; this member answers peer heartbeats again,"
              + " but reconnecting to it for Raft replication failed",
          member,
          e.toString()); // closed meanwhile
    } finally {
      reconnecting.remove(member);
    }
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
