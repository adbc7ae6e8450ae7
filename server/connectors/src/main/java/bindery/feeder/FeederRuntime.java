package bindery.feeder;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.FeederChecker;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.model.HostPort;
import bindery.v1.Finding;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the parts that all long-running feeders share: the sessions, the acknowledgements, the
 * tracking of gaps and resyncs, confirmations, heartbeats, the import of links, the findings, and
 * the status pages. A {@link FeederLifecycle.Feeder} lists the leases and reports their changes.
 *
 * <p>Each background task can block on the cluster, the server or a file, so each has its own
 * thread. No method that handles an update blocks. Thread-safe.
 */
public final class FeederRuntime implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FeederRuntime.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Options options;
  private final Scheduler scheduler;
  private final ServerList adminServers;
  private final AdminClient admin;
  private final FeederChecker checker;
  private final FeederNameGuard guard;
  private final StopSignal stopSignal;
  private final ItemTracker items;
  private final FeederLifecycle lifecycle;
  private final CoverageState coverage;
  private final FeederPages pages;
  private volatile Optional<LinkImportTask> links = Optional.empty();

  @GuardedBy("this") private final List<BackgroundRunner> runners = new ArrayList<>();

  @GuardedBy("this") private boolean isClosed;

  /**
   * Identifies a feeder and its files.
   *
   * @param serverType names the DHCP server in the metrics, such as {@code kea}
   * @param ownPath a file or directory that identifies the feeder on its host across restarts
   * @param sessionFile the file of the {@link SnapshotDetector}; empty to detect no snapshots
   * @param clusterFile the file of the {@link ClusterSelector}; if empty, a restart forgets the
   *     cluster
   * @param callTimeout the per-server timeout of calls other than the feed stream
   */
  public record Options(
      String serverType,
      String source,
      String feeder,
      Path ownPath,
      Optional<Path> sessionFile,
      Optional<Path> clusterFile,
      Duration callTimeout,
      FeedOptions stream) {}

  /** Finds the current problems of a feeder and its server. May block. */
  @FunctionalInterface
  public interface FindingSource {
    List<Finding> find() throws InterruptedException;
  }

  /**
   * Creates the runtime without calling the cluster.
   *
   * @param servers the nodes to feed; the caller closes them
   * @param adminServers the same nodes, for other calls; the caller closes them
   */
  public FeederRuntime(
      Options options, ServerList servers, ServerList adminServers, FeederEnvironment environment) {
    this.options = options;
    this.adminServers = adminServers;
    scheduler = environment.scheduler();
    admin = new AdminClient(adminServers, options.callTimeout());
    checker = FeederChecker.of(adminServers, options.callTimeout());
    guard =
        new FeederNameGuard(
            checker, options.source(), options.feeder(), options.ownPath(), environment);
    stopSignal = new StopSignal(scheduler);
    items = new ItemTracker(scheduler);
    lifecycle =
        new FeederLifecycle(
            servers,
            options.stream().withScheduler(scheduler),
            guard,
            stopSignal,
            items,
            () -> links.ifPresent(LinkImportTask::requestReimport));
    options.sessionFile().ifPresent(lifecycle::detectSnapshotsWith);
    coverage = CoverageState.create(items::trySend, admin, scheduler);
    pages = new FeederPages(options.serverType(), coverage, items, guard, scheduler);
  }

  /** Chooses the cluster. Call it once, before any task or session calls a node. */
  public void start() {
    add(lifecycle.startClusterSelector(adminServers, options.clusterFile()));
  }

  /**
   * Runs a task at once, and again after each delay that it returns. A task that throws is logged,
   * and runs again.
   */
  public synchronized void repeat(String name, Callable<Duration> task) {
    BackgroundRunner runner = scheduler.newRunner(name, 1, FeederRuntime::logFailure);
    add(runner);
    runner.repeatAfterReturnedDelay(name, RETRY_DELAY, task);
  }

  private synchronized void add(BackgroundRunner runner) {
    if (isClosed) {
      runner.close();
    } else {
      runners.add(runner);
    }
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.error(
        "event=follower_fault {}; a background task of the feeder failed, and runs again; this is a"
            + " bug, please report it",
        summary,
        failure);
  }

  /** Keeps the links imported, and imports them again if the cluster may have lost them. */
  public void importLinks(LinkSource source) {
    LinkImportTask task = new LinkImportTask(source, scheduler);
    links = Optional.of(task);
    repeat("link-import", task::poll);
  }

  /** Returns false while leases would arrive before their links. */
  public boolean areLinksImported() {
    return links.map(LinkImportTask::isDone).orElse(true);
  }

  /** Waits for {@link #areLinksImported}. A stop interrupts the wait. */
  public void awaitLinks() throws InterruptedException {
    stopSignal.beginPreparing();
    try {
      if (links.isPresent()) {
        links.get().awaitDone();
      }
    } finally {
      stopSignal.endWaiting();
    }
  }

  /** Starts polling for changes by other programs; see {@link SourceWatcher} for the parameter. */
  @CanIgnoreReturnValue
  public SourceWatcher watchSource(Predicate<Instant> undoImport) {
    SourceWatcher watcher =
        new SourceWatcher(
            checker,
            lifecycle,
            scheduler,
            undoImport,
            subnetIds -> links.ifPresent(task -> task.onLinksChanged(subnetIds)));
    repeat("source-changes", watcher::poll);
    return watcher;
  }

  /**
   * Keeps the cluster's copy of the findings current, while the feeder has its name. Call it once.
   *
   * @param onRefused logs why the cluster has refused them
   */
  public void reportFindings(FindingSource source, Consumer<String> onRefused) {
    FindingSender sender =
        new FindingSender(adminServers, options.source(), options.feeder(), scheduler::nanoTime);
    repeat(
        "findings",
        () -> {
          List<Finding> findings = source.find();
          try {
            if (guard.admitFindings(findings)) {
              sender.update(findings);
            }
          } catch (ApiException e) {
            if (!stopSignal.isStopping()) {
              onRefused.accept(String.valueOf(e.getMessage()));
            }
          }
          return FindingSender.INTERVAL;
        });
  }

  /** Makes the feeder's run return, without waiting. Items in flight get a few seconds. */
  public void stop() {
    stopSignal.stop();
    items.wake();
  }

  public Options options() {
    return options;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public List<HostPort> addresses() {
    return adminServers.addresses();
  }

  public AdminClient admin() {
    return admin;
  }

  /** Returns a client for the calls that change links. */
  public LinkClient newLinkClient() {
    return new LinkClient(adminServers, options.callTimeout());
  }

  public FeederNameGuard guard() {
    return guard;
  }

  public StopSignal stopSignal() {
    return stopSignal;
  }

  public ItemTracker items() {
    return items;
  }

  public FeederLifecycle lifecycle() {
    return lifecycle;
  }

  public CoverageState coverage() {
    return coverage;
  }

  public FeederPages pages() {
    return pages;
  }

  /** Ends the background tasks, without waiting for them. */
  @Override
  public synchronized void close() {
    isClosed = true;
    runners.forEach(BackgroundRunner::close);
  }
}
