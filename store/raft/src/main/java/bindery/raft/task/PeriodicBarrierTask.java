package bindery.raft.task;

import bindery.raft.model.PeriodicTask;
import bindery.raft.propose.ReadBarriers;
import bindery.raft.ratis.RatisServer;
import bindery.store.BindingStore;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a read barrier every 5 s. On an idle cluster the leader's barrier is a log entry, which
 * advances cluster time in every store and shows that a majority can still write to disk.
 */
public final class PeriodicBarrierTask implements PeriodicTask {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicBarrierTask.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final RatisServer ratis;
  private final BindingStore store;
  private final ReadBarriers barriers;
  private long lastRunNanos = System.nanoTime();
  private volatile long appliedIndex = -1; // the revision of the last barrier

  public PeriodicBarrierTask(RatisServer ratis, BindingStore store, ReadBarriers barriers) {
    this.ratis = ratis;
    this.store = store;
    this.barriers = barriers;
  }

  /** Returns whether a barrier has succeeded, so this node is admitted and knows the time. */
  public boolean hasSucceeded() {
    return appliedIndex >= 0;
  }

  @Override
  public void run() {
    long now = System.nanoTime();
    if (now - lastRunNanos <= INTERVAL.toNanos()) {
      return;
    }
    lastRunNanos = now;
    boolean isLogged = ratis.isLeader() && store.applied().index() <= appliedIndex;
    var unused =
        (isLogged ? barriers.loggedBarrier() : barriers.barrier())
            .whenComplete(
                (point, failure) -> {
                  if (failure == null) {
                    appliedIndex = point.revision();
                  } else {
                    LOG.info(
                        "event=barrier-failed the periodic check that this node is up to"
                            + " date with a quorum failed, and runs again within 5 s: {}",
                        failure.getMessage());
                  }
                });
  }
}
