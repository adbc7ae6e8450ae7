package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.FeederChecker;
import bindery.v1.CheckFeederResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster for changes that a long-running feeder must undo: a one-time import's resync of
 * its source, and the deletion of links. Not thread-safe.
 */
public final class SourceWatcher {
  public static final String IMPORTED = "a one-time import has replaced the leases of this source";

  private static final Logger LOG = LoggerFactory.getLogger(SourceWatcher.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final long UNKNOWN = -1;

  private final FeederChecker cluster;
  private final FeederNameGuard guard;
  private final Runnable onImport;
  private final Consumer<List<Long>> onLinksChanged;
  private long importGeneration = UNKNOWN;
  private long linksRevision;

  /**
   * Creates a watcher without polling.
   *
   * @param onLinksChanged receives the source's subnet ids that still belong to a link
   */
  public SourceWatcher(
      FeederChecker cluster,
      FeederNameGuard guard,
      Runnable onImport,
      Consumer<List<Long>> onLinksChanged) {
    this.cluster = cluster;
    this.guard = guard;
    this.onImport = onImport;
    this.onLinksChanged = onLinksChanged;
  }

  /** Checks the source once, which may block, and returns when to do so again. */
  public Duration poll() throws InterruptedException {
    try {
      if (guard.holdsName()) {
        onChecked(cluster.check(guard.request().setLinksRevision(linksRevision).build()));
      }
    } catch (ApiException e) {
      LOG.debug("cannot check the source for changes by other programs: {}", e.getMessage());
    }
    return INTERVAL;
  }

  private void onChecked(CheckFeederResponse source) {
    // The first check finds an import from the time when this feeder was stopped.
    boolean isNewImport =
        importGeneration == UNKNOWN
            ? source.getSyncGeneration() > 0
                && source.getImportGeneration() > source.getSyncGeneration()
            : source.getImportGeneration() > importGeneration;
    importGeneration = source.getImportGeneration();
    if (isNewImport) {
      onImport.run();
    }
    if (source.hasLinksRevision()) {
      linksRevision = source.getLinksRevision();
      onLinksChanged.accept(source.getSubnetIdsList());
    }
  }
}
