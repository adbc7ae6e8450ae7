package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.FeederChecker;
import bindery.v1.CheckFeederResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster for changes that a long-running feeder must act on: a one-time import's resync
 * of its source, the deletion of links, and the loss of its name. One thread polls.
 */
public final class SourceWatcher {
  public static final String IMPORTED = "a one-time import has replaced the leases of this source";

  private static final Logger LOG = LoggerFactory.getLogger(SourceWatcher.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final long UNKNOWN = -1;

  private final FeederChecker cluster;
  private final FeederLifecycle lifecycle;
  private final InstantSource clock;
  private final Predicate<Instant> undoImport;
  private final Consumer<List<Long>> onLinksChanged;
  private long importGeneration = UNKNOWN;
  private long linksRevision;
  private @Nullable PendingImport pending;
  private volatile boolean areHeartbeatsExpected;
  private volatile boolean isImportKept;

  /**
   * An import that the feeder has not undone.
   *
   * @param syncGeneration the number of this feeder's last resync at that time
   */
  private record PendingImport(Instant seen, long syncGeneration) {}

  /**
   * Creates a watcher without polling.
   *
   * @param undoImport receives the time after which the import has no grant. It returns false if
   *     the feeder's leases are older than that, and is then called again at each poll
   * @param onLinksChanged receives the source's subnet ids that still belong to a link
   */
  SourceWatcher(
      FeederChecker cluster,
      FeederLifecycle lifecycle,
      InstantSource clock,
      Predicate<Instant> undoImport,
      Consumer<List<Long>> onLinksChanged) {
    this.cluster = cluster;
    this.lifecycle = lifecycle;
    this.clock = clock;
    this.undoImport = undoImport;
    this.onLinksChanged = onLinksChanged;
  }

  /** Checks the source once, which may block, and returns when to do so again. */
  public Duration poll() throws InterruptedException {
    FeederNameGuard guard = lifecycle.guard();
    try {
      if (guard.holdsName()) {
        onChecked(cluster.check(guard.request().setLinksRevision(linksRevision).build()));
      }
    } catch (ApiException e) {
      LOG.debug("cannot check the source for changes by other programs: {}", e.getMessage());
    }
    return INTERVAL;
  }

  /** Returns whether the source becomes silent unless this feeder sends heartbeats. Thread-safe. */
  public boolean areHeartbeatsExpected() {
    return areHeartbeatsExpected;
  }

  /** Returns whether the feeder has declined to undo an import. Thread-safe. */
  public boolean isImportKept() {
    return isImportKept;
  }

  private void onChecked(CheckFeederResponse source) {
    lifecycle.onChecked(source);
    areHeartbeatsExpected = source.getExpectsHeartbeats();
    checkImport(source);
    if (source.hasLinksRevision()) {
      linksRevision = source.getLinksRevision();
      onLinksChanged.accept(source.getSubnetIdsList());
    }
  }

  private void checkImport(CheckFeederResponse source) {
    // The first check finds an import from the time when this feeder was stopped.
    boolean isNew =
        importGeneration == UNKNOWN
            ? source.getSyncGeneration() > 0
                && source.getImportGeneration() > source.getSyncGeneration()
            : source.getImportGeneration() > importGeneration;
    importGeneration = source.getImportGeneration();
    if (isNew) {
      pending = new PendingImport(clock.instant(), source.getSyncGeneration());
    }
    PendingImport current = pending;
    if (current != null
        && (source.getSyncGeneration() != current.syncGeneration()
            || undoImport.test(newestGrant(source, current.seen())))) {
      pending = null;
    }
    isImportKept = pending != null;
  }

  private static Instant newestGrant(CheckFeederResponse source, Instant seen) {
    boolean isEarlier =
        source.hasImportNewestCltt()
            && Long.compareUnsigned(source.getImportNewestCltt(), seen.getEpochSecond()) < 0;
    return isEarlier ? Instant.ofEpochSecond(source.getImportNewestCltt()) : seen;
  }
}
