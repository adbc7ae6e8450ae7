package bindery.query.active;

import bindery.model.DhcpTime;
import bindery.store.ChangeListener;
import bindery.store.model.ClusterTime;
import bindery.store.row.BindingChange;
import bindery.store.scan.BindingSelector;
import bindery.util.DaemonThreads;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes binding changes from the apply thread to the affected active answers, through a bounded
 * queue and its own thread, so that applying never waits for a requestor.
 *
 * <p>If the queue is full, changes are dropped and each answer scans the store for them.
 * Thread-safe.
 */
final class ChangeDispatcher implements ChangeListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeDispatcher.class);

  static final int QUEUED_CHANGES_MAX = 65_536;

  private static final int QUEUED_ENTRIES_MAX = 16_384;

  private record AppliedEntry(long revision, long timeMillis, List<BindingChange> changes) {}

  private final SubscriptionIndex index;
  private final LeaseExpiryTracker expiryTracker;
  private final BlockingQueue<AppliedEntry> queue = new LinkedBlockingQueue<>(QUEUED_ENTRIES_MAX);
  private final AtomicInteger queuedChanges = new AtomicInteger();
  private final int capacity;
  private final Thread thread;
  private volatile boolean isOverrun;
  private volatile boolean isClosed;

  // Held while an entry is dispatched, so that a new answer sees only whole entries.
  private final Object dispatchLock = new Object();
  private volatile long reachedMillis;

  ChangeDispatcher(SubscriptionIndex index, LeaseExpiryTracker expiryTracker) {
    this(index, expiryTracker, QUEUED_CHANGES_MAX);
  }

  ChangeDispatcher(SubscriptionIndex index, LeaseExpiryTracker expiryTracker, int capacity) {
    this.capacity = capacity;
    this.index = index;
    this.expiryTracker = expiryTracker;
    thread = new DaemonThreads("active-leasequery").newThread(this::run);
  }

  /** Starts the thread at the cluster time already applied, in milliseconds since 1970. */
  void start(long timeMillis) {
    advanceTo(timeMillis);
    thread.start();
  }

  /** Returns the cluster time up to which all changes were dispatched, in Unix milliseconds. */
  long reachedMillis() {
    return reachedMillis;
  }

  private void advanceTo(long timeMillis) {
    reachedMillis = Math.max(reachedMillis, timeMillis);
  }

  /**
   * Subscribes an answer.
   *
   * @return the cluster time after which it receives changes, in milliseconds since 1970
   */
  long add(ActiveAnswer answer, BindingSelector selector) {
    synchronized (dispatchLock) {
      index.add(answer, selector);
      return reachedMillis;
    }
  }

  @Override
  public void onApplied(long revision, long clusterTimeMillis, List<BindingChange> changes) {
    int size = changes.size();
    if (queuedChanges.addAndGet(size) > capacity
        || !queue.offer(new AppliedEntry(revision, clusterTimeMillis, changes))) {
      queuedChanges.addAndGet(-size);
      changes.forEach(expiryTracker::onChange); // the answers' scans find no future expiry
      isOverrun = true;
    }
  }

  @Override
  public void onReplaced(long revision) {
    expiryTracker.reset();
    isOverrun = true;
  }

  private void run() {
    while (!isClosed) {
      try {
        AppliedEntry next = queue.take();
        queuedChanges.addAndGet(-next.changes().size());
        synchronized (dispatchLock) {
          if (isOverrun) {
            isOverrun = false; // reset first, because another overrun can happen meanwhile
            index.all().forEach(answer -> answer.onOverrun(reachedMillis));
          }
          // Entries from just before the start can be slightly older than the start.
          if (next.timeMillis() < reachedMillis - ClusterTime.REWIND_MILLIS_MIN) {
            onTimeSetBack(next.timeMillis());
          }
          next.changes().forEach(change -> dispatch(change, next.revision()));
          advanceTo(next.timeMillis());
        }
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        LOG.error(
            "event=changes_untold cannot pass changes to active leasequeries; they will"
                + " find the missed changes by scanning the store; report a bug",
            e);
        isOverrun = true;
      }
    }
  }

  // A subscriber's base-time is now in the future. Its next query gets DataMissing.
  private void onTimeSetBack(long timeMillis) {
    index.all().forEach(answer -> answer.terminate("the server's clock was set back; query again"));
    reachedMillis = timeMillis;
    expiryTracker.rewind(DhcpTime.ofUnixMillis(timeMillis));
  }

  void dispatch(BindingChange change, long revision) {
    expiryTracker.onChange(change);
    for (ActiveAnswer answer : index.affectedBy(change)) {
      answer.onChange(change, revision, reachedMillis);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }
}
