package bindery.feeder.tail;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ApiException.Kind;
import bindery.apiclient.FeederChecker;
import bindery.apiclient.ServerList;
import bindery.base.DaemonThreads;
import bindery.feeder.AckListener;
import bindery.feeder.CoverageSupport;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeedTracker;
import bindery.feeder.FeedTracker.AckedProgress;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.SessionErrors;
import bindery.feeder.SourceWatcher;
import bindery.model.LineLimit;
import bindery.v1.Opened;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tails the lease files of a DHCPv6 server and feeds every entry to the cluster until stopped.
 *
 * <p>It starts with a full resync or resumes from a saved position, and resyncs after every gap,
 * and after another program has replaced its leases. It waits through any cluster outage and while
 * another program uses its name, and fails if it is refused. Memory is bounded by one {@link
 * FeedStream} window and one entry.
 */
public final class LeaseFileTailer {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseFileTailer.class);

  /** Effectively forever, but still representable in nanoseconds. */
  private static final Duration NO_DEADLINE = Duration.ofDays(36_500);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final TailerOptions options;
  private final LeaseJournal journal;
  private final List<BackgroundTask> backgroundTasks;
  private final ServerList servers;
  private final Consumer<String> reporter;
  private final TailerState state = new TailerState(System::nanoTime);
  private final LineLimit rejectWarnings =
      new LineLimit(10, Duration.ofMinutes(1), System::nanoTime);
  private final LineLimit rowWarnings = new LineLimit(10, Duration.ofMinutes(10), System::nanoTime);
  private final FailedRowTracker failedRows = new FailedRowTracker(System::nanoTime);
  private final FeedTracker tracker =
      new FeedTracker(System::nanoTime, this::onRejected, this::warn);
  private final Optional<PositionFile> positionFile;
  private final TailerProgressReporter progress;
  private final CoverageSupport coverage;
  private final FeederNameGuard guard;
  private final SourceWatcher watcher;
  // Accessed only by the tailing thread.
  private long epoch;
  private boolean isOpen; // whether the current session was ever opened

  /** A periodic task that runs alongside the tailer on its own thread. */
  public interface BackgroundTask {
    /**
     * Runs the task once and returns the delay until the next run. An exception is logged and the
     * task runs again.
     */
    Duration runOnce() throws Exception;

    /** Returns whether this task allows feeding to start; polled until true. */
    default boolean isReady() throws InterruptedException {
      return true;
    }

    /** Called before the first run, with the guard that says whether the task may write. */
    default void onStart(FeederNameGuard guard) {}

    /** Called when what the task has written may be lost or overwritten. */
    default void onWritesLost() {}

    /** Receives the source's subnet ids that belong to a link, after any link has changed. */
    default void onLinksChanged(List<Long> subnetIds) {}
  }

  /**
   * Creates a tailer without starting it.
   *
   * @param servers the nodes to feed; the caller closes them
   * @param adminServers the same nodes, for other calls; the caller closes them
   * @param reporter receives status lines for the operator, from any thread
   * @param backgroundTasks creates the background tasks, given a callback that requests a heartbeat
   */
  public LeaseFileTailer(
      TailerOptions options,
      LeaseJournal journal,
      ServerList servers,
      ServerList adminServers,
      Consumer<String> reporter,
      Function<Runnable, List<BackgroundTask>> backgroundTasks) {
    this.options = options;
    this.journal = journal;
    this.servers = servers;
    this.reporter = reporter;
    this.backgroundTasks = List.copyOf(backgroundTasks.apply(state::requestHeartbeat));
    positionFile =
        options.positionFile().map(file -> new PositionFile(file, options.positionOwner()));
    AdminClient admin = new AdminClient(adminServers, options.callTimeout());
    coverage = new CoverageSupport(admin);
    progress = new TailerProgressReporter(tracker, state, admin, reporter, System::nanoTime);
    FeederChecker checker = FeederChecker.of(adminServers, options.callTimeout());
    guard = new FeederNameGuard(checker, options.source(), options.feeder(), System::nanoTime);
    watcher =
        new SourceWatcher(
            checker,
            guard,
            this::onImport,
            ids -> this.backgroundTasks.forEach(task -> task.onLinksChanged(ids)));
  }

  public FeederNameGuard guard() {
    return guard;
  }

  private void onImport() {
    LOG.warn("event=source_overwritten {}; running a full resync", SourceWatcher.IMPORTED);
    state.requestResync();
  }

  private void onRejected(LineRange lines, String lease, String reason) {
    if (failedRows.add(lease) && rejectWarnings.admits()) {
      LOG.warn(
          "event=row_rejected {}: {}; the cluster rejected this row of the lease file"
              + " and did not store it; feeding continues{}",
          lines,
          reason,
          rejectWarnings.countedOnly());
    }
  }

  private void warn(LineRange lines, String message) {
    if (rowWarnings.admits()) {
      LOG.warn("event=row_warning {}: {}{}", lines, message, rowWarnings.countedOnly());
    }
  }

  /**
   * Runs until {@link #stop} is called.
   *
   * @throws IOException if the directory of the lease file or position file is missing, or an
   *     existing file is unreadable or not a lease file at startup
   * @throws ApiException {@code FENCED} if another program feeds under this name and the node is
   *     too old to say for how long, {@code REFUSED} if the cluster refuses this feeder
   * @throws InterruptedException if interrupted other than by {@link #stop}
   */
  public void run() throws IOException, ApiException, InterruptedException {
    run(System::currentTimeMillis, System::nanoTime);
  }

  /**
   * Like {@link #run()}, with other clocks.
   *
   * @param clock the time that epochs come from, in milliseconds since 1970
   * @param nanoTime decides when an idle tailer reports the server's clock; like {@link
   *     System#nanoTime}, and with the same origin
   */
  public void run(LongSupplier clock, LongSupplier nanoTime)
      throws IOException, ApiException, InterruptedException {
    checkDirectories();
    journal.check();
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(
            3 + backgroundTasks.size(), new DaemonThreads("follow-aside"));
    try {
      repeat(
          executor,
          () -> {
            if (!guard.isWaiting()) {
              progress.check();
            }
            return TailerProgressReporter.CHECK_INTERVAL;
          });
      repeat(executor, coverage::refresh);
      for (BackgroundTask backgroundTask : backgroundTasks) {
        backgroundTask.onStart(guard);
        awaitReady(backgroundTask);
        repeat(executor, backgroundTask::runOnce);
      }
      repeat(executor, watcher::poll);
      runSessions(loadPosition(), clock, nanoTime);
    } catch (InterruptedException e) {
      if (!state.isStopping()) {
        throw e;
      }
    } finally {
      executor.shutdownNow();
      reporter.accept(progress.statusLine());
    }
  }

  /**
   * Makes {@link #run} return, without waiting for it. Items in flight get a few seconds to be
   * acknowledged, then the position is saved.
   */
  public void stop() {
    state.stop();
    tracker.wake();
  }

  /**
   * Makes a full resync start once all rows are read and the file exists. A tailer that waits for
   * its name may take over instead. Thread-safe.
   */
  public void requestResync() {
    if (!guard.reload()) {
      reporter.accept("a full resync was requested");
      state.requestResync();
    }
  }

  /**
   * Returns true unless the process is frozen or deadlocked, in which case it blocks. Reading
   * progress is no condition, because the tailer rightly waits for the cluster and the file.
   */
  public boolean isResponding() {
    var unused = tracker.counts(); // each row and each acknowledgement needs the tracker's lock
    return true;
  }

  /** Returns whether everything that existed at startup, or after the last gap, is acknowledged. */
  public boolean isCaughtUp() {
    return state.isCaughtUp();
  }

  private void checkDirectories() throws IOException {
    var unused = requireDirectory(options.file(), "the lease file");
    if (options.positionFile().isPresent()) {
      Path directory = requireDirectory(options.positionFile().get(), "the position file");
      if (!Files.isWritable(directory)) {
        throw new IOException(
            directory
                + ": the directory is not writable (expected write permission, because each save"
                + " replaces the position file)");
      }
    }
  }

  private static Path requireDirectory(Path file, String description) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new NotDirectoryException(
          "directory %s for %s %s does not exist; check the path or create the directory"
              .formatted(directory, description, file));
    }
    return directory;
  }

  private Optional<SavedPosition> loadPosition() throws IOException {
    if (positionFile.isEmpty()) {
      reporter.accept("--position is not set, so every start runs a full resync");
      return Optional.empty();
    }
    try {
      return positionFile.get().load();
    } catch (UnusablePositionException e) {
      LOG.warn("event=position_unusable {}; running a full resync", e.getMessage());
      return Optional.empty();
    }
  }

  private void awaitReady(BackgroundTask backgroundTask) throws InterruptedException {
    state.beginPreparing();
    try {
      while (!backgroundTask.isReady() && !state.isStopping()) {
        state.sleep(RETRY_DELAY);
      }
    } finally {
      state.endWaiting();
    }
  }

  // Reruns the task after the delay that it returns, even if it throws.
  private static void repeat(ScheduledThreadPoolExecutor executor, Callable<Duration> task) {
    executor.execute(() -> runAndRepeat(executor, task));
  }

  private static void runAndRepeat(ScheduledThreadPoolExecutor executor, Callable<Duration> task) {
    Duration delay = RETRY_DELAY;
    try {
      delay = task.call();
    } catch (InterruptedException e) {
      return;
    } catch (Exception e) {
      LOG.error(
          "event=follower_fault a background task of the feeder failed; this is a bug, please"
              + " report it",
          e);
    }
    if (!executor.isShutdown()) {
      var unused =
          executor.schedule(
              () -> runAndRepeat(executor, task), delay.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void runSessions(Optional<SavedPosition> saved, LongSupplier clock, LongSupplier nanoTime)
      throws ApiException, InterruptedException, IOException {
    epoch = saved.map(SavedPosition::epoch).orElseGet(clock::getAsLong);
    Optional<SavedPosition> from = saved;
    while (!state.isStopping()) {
      if (guard.consumeTakeover()) {
        backgroundTasks.forEach(BackgroundTask::onWritesLost);
        epoch = Math.max(clock.getAsLong(), Math.max(epoch, guard.storedEpoch()) + 1);
        from = Optional.empty();
      }
      long startNanos = System.nanoTime();
      try {
        runSession(from, nanoTime);
      } catch (ApiException e) {
        if (!isOpen && SessionErrors.isNameInUse(e)) {
          awaitName(e);
          continue; // the position is still valid if that session was this feeder's, before a crash
        }
        long heldEpoch = isOpen ? 0 : SessionErrors.heldEpoch(e);
        long now = clock.getAsLong();
        // The clock may have been corrected while the tailer waited for the cluster.
        long startMillis = now - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (heldEpoch > now) {
          reporter.accept(
              "the clock was set back since this feeder's last start; using a higher epoch");
          epoch = heldEpoch;
        } else if (e.kind() == Kind.FENCED && from.isPresent() && !isOpen) {
          // Another program used a higher epoch, and may have exited long ago.
          LOG.warn(
              "event=position_unusable another program has used this feeder name since the position"
                  + " was saved: {}; running a full resync",
              e.getMessage());
        } else if (heldEpoch > epoch && heldEpoch < startMillis) {
          reporter.accept("the clock was behind when this feeder started; using a higher epoch");
        } else if (e.kind() == Kind.RESTORED) {
          onItemsLost(e);
        } else {
          awaitName(e);
          epoch = Math.max(epoch, guard.storedEpoch());
        }
      }
      epoch = Math.max(clock.getAsLong(), epoch + 1);
      from = Optional.empty();
    }
  }

  private void onItemsLost(ApiException reason) {
    state.countGap();
    if (SessionErrors.isRemoval(reason)) {
      LOG.warn(
          "event=source_removed {}; running a full resync; to remove it permanently, stop this feeder first",
          reason.getMessage());
    } else {
      LOG.warn("event=cluster_restored {}; running a full resync", reason.getMessage());
    }
    backgroundTasks.forEach(BackgroundTask::onWritesLost);
  }

  private void awaitName(ApiException failure) throws ApiException, InterruptedException {
    state.setCaughtUp(false);
    state.beginWaiting();
    try {
      guard.awaitName(failure, isOpen);
    } finally {
      state.endWaiting();
    }
  }

  private static boolean hasForeignSession(SavedPosition saved, Opened opened) {
    return saved.session() != 0
        && opened.hasPrevious()
        && opened.getPrevious().getSession() != saved.session();
  }

  private void runSession(Optional<SavedPosition> from, LongSupplier nanoTime)
      throws ApiException, InterruptedException, IOException {
    state.setCaughtUp(false);
    isOpen = false;
    AckListener listener =
        tracker.begin(
            from.map(saved -> new AckedProgress(saved.sequence(), Optional.of(saved.position())))
                .orElse(AckedProgress.NONE));
    try (FeedStream stream = open(listener)) {
      isOpen = true;
      guard.onOpened();
      if (from.isPresent()) {
        SavedPosition saved = from.get();
        SessionErrors.checkNothingLost(
            stream.opened(), guard.feederId(epoch), saved.incarnation(), saved.sequence());
        if (hasForeignSession(saved, stream.opened())) {
          LOG.warn(
              "event=position_unusable another program may have used this feeder name since the position was saved; running a full resync");
          return; // a new epoch fences that program, which may have a copy of the position
        }
      }
      TailerSession.Context context =
          new TailerSession.Context(
              options,
              journal,
              tracker,
              failedRows,
              state,
              coverage,
              positionFile,
              reporter,
              nanoTime);
      new TailerSession(context, stream, epoch).run(from);
    }
  }

  private FeedStream open(AckListener listener) throws ApiException, InterruptedException {
    state.beginWaiting();
    try {
      return FeedStream.open(
          servers,
          guard.feederId(epoch),
          FeedOptions.DEFAULT
              .asService()
              .withGiveUpAfter(NO_DEADLINE)
              .withSourceClock(System::currentTimeMillis),
          listener);
    } finally {
      state.endWaiting();
    }
  }
}
