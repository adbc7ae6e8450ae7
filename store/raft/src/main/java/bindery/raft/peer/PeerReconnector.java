package bindery.raft.peer;

import bindery.util.DaemonThreads;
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
 * Logs the start and the end of a member's outage, and resets Ratis's connection to a member that
 * answers heartbeats again.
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
  // The members of a cluster are rarely started at the same moment.
  private static final Duration FIRST_REPLY_TIMEOUT = Duration.ofSeconds(30);

  private final Map<String, Outage> outages = new ConcurrentHashMap<>();
  private final Set<String> everReplied = ConcurrentHashMap.newKeySet();
  private final Set<String> lost = ConcurrentHashMap.newKeySet();
  private final Set<String> reconnecting = ConcurrentHashMap.newKeySet();
  private final ExecutorService worker;

  private record Outage(long sinceNanos, int heartbeats) {
    boolean isLongerThan(Duration duration, long nowNanos) {
      return heartbeats >= UNANSWERED_MIN && nowNanos - sinceNanos > duration.toNanos();
    }
  }

  private volatile Consumer<String> reconnect = member -> {};

  public PeerReconnector(String node) {
    worker = Executors.newSingleThreadExecutor(new DaemonThreads("raft-return-" + node));
  }

  public void start(Consumer<String> connect) {
    reconnect = connect;
  }

  /** Records that the heartbeat sent at that {@link System#nanoTime} was not answered. */
  void onNoReply(String member, long sentNanos) {
    Outage outage =
        outages.merge(
            member,
            new Outage(sentNanos, 1),
            (before, latest) -> new Outage(before.sinceNanos(), before.heartbeats() + 1));
    Duration timeout = everReplied.contains(member) ? OUTAGE_MIN : FIRST_REPLY_TIMEOUT;
    if (outage.isLongerThan(timeout, sentNanos) && lost.add(member)) {
      LOG.warn(
          "event=member_lost member {} has not answered peer heartbeats for {} s, so the cluster is"
              + " degraded or unavailable; run bindery status, then start the member or check the"
              + " network",
          member,
          Duration.ofNanos(sentNanos - outage.sinceNanos()).toSeconds());
    }
  }

  void onReply(String member, long nowNanos) {
    Outage before = outages.remove(member);
    everReplied.add(member);
    lost.remove(member);
    if (before == null || !before.isLongerThan(OUTAGE_MIN, nowNanos) || !reconnecting.add(member)) {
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
