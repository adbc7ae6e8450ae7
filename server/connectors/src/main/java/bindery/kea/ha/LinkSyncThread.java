package bindery.kea.ha;

import bindery.feeder.SourceWatcher;
import bindery.kea.link.KeaLinkSync;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link SourceWatcher} and {@link KeaLinkSync} periodically on a background thread. */
final class LinkSyncThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LinkSyncThread.class);
  private static final long POLL_MILLIS = 5_000;
  private static final long RETRY_MILLIS = 1_000;

  private final KeaLinkSync linkSync;
  private final SourceWatcher watcher;
  private final Thread thread;
  private volatile boolean isDone;

  LinkSyncThread(KeaLinkSync linkSync, SourceWatcher watcher) {
    this.watcher = watcher;
    this.linkSync = linkSync;
    thread = new Thread(this::run, "kea-links");
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** Forces a new import, because the cluster may have lost the links. */
  void requestReimport() {
    linkSync.requestReimport();
    isDone = false;
  }

  /** Returns whether the import has succeeded or failed, so that leases need not wait for it. */
  boolean isDone() {
    return isDone;
  }

  KeaLinkSync linkSync() {
    return linkSync;
  }

  private void run() {
    try {
      while (true) {
        boolean isCompleted = poll();
        isDone |= isCompleted && !linkSync.isReimportRequested();
        Thread.sleep(isCompleted ? POLL_MILLIS : RETRY_MILLIS);
        var unused = watcher.poll();
      }
    } catch (InterruptedException e) {
      LOG.debug("event=kea_links_over stopped importing links from Kea's configuration");
    }
  }

  private boolean poll() throws InterruptedException {
    try {
      return linkSync.poll();
    } catch (RuntimeException e) {
      LOG.error(
          "event=links_not_imported internal error while importing links from Kea's"
              + " configuration; leases are still sent to the cluster; this is a bug, please"
              + " report it",
          e);
      return true;
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
