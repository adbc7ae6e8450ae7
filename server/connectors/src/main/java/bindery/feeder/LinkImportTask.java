package bindery.feeder;

import bindery.base.Scheduler;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;

/**
 * Polls a {@link LinkSource}, and tracks whether leases still have to wait for their links. One
 * thread polls; the other methods are thread-safe.
 */
final class LinkImportTask {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  private final LinkSource links;
  private final Scheduler scheduler;

  // An import serves only the requests from before its start. The first import counts as one.
  @GuardedBy("this") private long requests = 1;

  @GuardedBy("this") private long servedRequests;

  LinkImportTask(LinkSource links, Scheduler scheduler) {
    this.links = links;
    this.scheduler = scheduler;
  }

  /** Forces a new import, because the cluster may have lost the links. */
  synchronized void requestReimport() {
    links.requestReimport();
    requests++;
  }

  void onLinksChanged(List<Long> subnetIds) {
    links.onLinksChanged(subnetIds);
  }

  /** Returns whether the import has succeeded or failed, so that leases need not wait for it. */
  synchronized boolean isDone() {
    return servedRequests == requests;
  }

  synchronized void awaitDone() throws InterruptedException {
    while (!isDone()) {
      scheduler.await(this, RETRY_DELAY.toMillis());
    }
  }

  /** Polls once, and returns the delay before the next poll. */
  Duration poll() throws InterruptedException {
    long requestsAtStart;
    synchronized (this) {
      requestsAtStart = requests;
    }
    boolean needsRetry = false; // an import that throws must not hold back the leases
    try {
      needsRetry = !links.poll();
    } finally {
      if (!needsRetry) {
        onServed(requestsAtStart);
      }
    }
    return needsRetry ? RETRY_DELAY : POLL_INTERVAL;
  }

  private synchronized void onServed(long count) {
    servedRequests = count;
    scheduler.signalAll(this);
  }
}
