package bindery.kea.ha;

import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.SourceWatcher;
import bindery.kea.link.KeaLinkSync;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link SourceWatcher} and {@link KeaLinkSync} periodically on a background thread. */
final class LinkSyncThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LinkSyncThread.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final KeaLinkSync linkSync;
  private final SourceWatcher watcher;
  private final BackgroundRunner runner;

  // An import serves only the requests from before its start. The first import counts as one.
  private final AtomicLong requests = new AtomicLong(1);
  private volatile long servedRequests;

  // Confined to the runner's thread.
  private boolean hasPolled;
  private boolean needsRetry;

  LinkSyncThread(KeaLinkSync linkSync, SourceWatcher watcher, Scheduler scheduler) {
    this.watcher = watcher;
    this.linkSync = linkSync;
    runner = scheduler.newRunner("kea-links", 1, LinkSyncThread::logFailure);
  }

  void start() {
    runner.repeatAfterReturnedDelay("kea-links", RETRY_DELAY, this::poll);
  }

  /** Forces a new import, because the cluster may have lost the links. Thread-safe. */
  void requestReimport() {
    linkSync.requestReimport(); // first, so that an import that sees the new count also sees this
    requests.incrementAndGet();
  }

  /** Returns whether the import has succeeded or failed, so that leases need not wait for it. */
  boolean isDone() {
    return servedRequests == requests.get();
  }

  KeaLinkSync linkSync() {
    return linkSync;
  }

  /** Runs one round, and returns the delay before the next. */
  Duration poll() {
    // Leases wait for the first import, so nothing may delay it.
    if (hasPolled) {
      runner.runIsolated("kea-source-check", watcher::poll);
    }
    hasPolled = true;
    runner.runIsolated("kea-link-import", this::importLinks);
    return needsRetry ? RETRY_DELAY : POLL_INTERVAL;
  }

  private void importLinks() throws InterruptedException {
    long requestsAtStart = requests.get();
    needsRetry = false;
    try {
      needsRetry = !linkSync.poll();
    } finally {
      if (!needsRetry) {
        servedRequests = requestsAtStart;
      }
    }
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.error(
        "event=links_not_imported {}; internal error while importing links from Kea's"
            + " configuration or checking them; leases are still sent to the cluster; this is a"
            + " bug, please report it",
        summary,
        failure);
  }

  @Override
  public void close() {
    runner.close();
  }
}
