package bindery.feeder;

import bindery.api.AdminClient;
import bindery.api.ApiException;
import bindery.api.ApiException.Kind;
import bindery.api.ServerList;
import bindery.feeder.FeedEntry.Lines;
import bindery.feeder.FeedTally.Settled;
import bindery.model.DaemonThreads;
import bindery.model.LineLimit;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A feeder that follows the files that a DHCPv6 server writes its leases to, and feeds every entry,
 * until told to end.
 *
 * <p>It begins with a full resync of all that is there, or goes on from a position that was kept,
 * and resyncs again after every gap. Whatever befalls the cluster it waits for it; only being
 * fenced, or refused, ends it. Memory: the window of one {@link FeedStream} and one entry.
 */
public final class Follower {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

  /** For ever, in a clock of nanoseconds. */
  private static final Duration PATIENCE = Duration.ofDays(36_500);

  private static final Duration AGAIN = Duration.ofSeconds(1);

  private final FollowOptions options;
  private final Journal journal;
  private final List<Companion> companions;
  private final ServerList servers;
  private final Consumer<String> teller;
  private final FollowState state = new FollowState();
  private final LineLimit rejectWarnings =
      new LineLimit(10, Duration.ofMinutes(1), System::nanoTime);
  private final LineLimit rowWarnings = new LineLimit(10, Duration.ofMinutes(10), System::nanoTime);
  private final RowFaults faults = new RowFaults(System::nanoTime);
  private final FeedTally tally = new FeedTally(System::nanoTime, this::rejected, this::warn);
  private final Optional<PositionFile> positions;
  private final FollowWatch watch;
  // The following thread's alone.
  private long epoch;
  private boolean isOpen; // whether the present session was ever opened

  /** What goes on beside the following, in a thread that it shares with nobody. */
  public interface Companion {
    /**
     * Does its work once.
     *
     * @return how long to wait until the next time
     * @throws Exception a fault, which is told; the next time comes all the same
     */
    Duration work() throws Exception;

    /**
     * Whether the first entry may be fed, as far as this one is concerned; asked until it is so.
     */
    default boolean isReady() throws InterruptedException {
      return true;
    }

    /** The cluster has lost what it had. */
    default void clusterRestored() {}
  }

  /**
   * One that has not begun.
   *
   * @param servers that are fed, one at a time; the caller closes it
   * @param asides the same nodes once more, for what is asked beside the feeding; likewise
   * @param teller is told a line at a time what an operator may want to know; any thread
   * @param companions makes those, which have a sign of life told by running what they are given
   */
  public Follower(
      FollowOptions options,
      Journal journal,
      ServerList servers,
      ServerList asides,
      Consumer<String> teller,
      Function<Runnable, List<Companion>> companions) {
    this.options = options;
    this.journal = journal;
    this.servers = servers;
    this.teller = teller;
    this.companions = List.copyOf(companions.apply(state::aliveDue));
    positions = options.position().map(file -> new PositionFile(file, options.owner()));
    watch =
        new FollowWatch(
            tally, state, new AdminClient(asides, options.callTimeout()), teller, System::nanoTime);
  }

  private void rejected(Lines lines, String lease, String reason) {
    if (faults.add(lease) && rejectWarnings.admits()) {
      LOG.warn("event=row_rejected {}: {}{}", lines, reason, rejectWarnings.countedOnly());
    }
  }

  private void warn(Lines lines, String message) {
    if (rowWarnings.admits()) {
      LOG.warn("event=row_warning {}: {}{}", lines, message, rowWarnings.countedOnly());
    }
  }

  /**
   * Follows until {@link #stop} is called.
   *
   * @throws IOException if the file's folder, or the position's, does not exist, or a file that is
   *     there at the beginning cannot be read, or is no lease file
   * @throws ApiException {@code FENCED} if another program feeds under this name, {@code REFUSED}
   *     if the cluster does not take this feeder
   * @throws InterruptedException if the thread is interrupted other than by {@link #stop}
   */
  public void run() throws IOException, ApiException, InterruptedException {
    checkFolders();
    journal.check();
    ScheduledThreadPoolExecutor threads =
        new ScheduledThreadPoolExecutor(1 + companions.size(), new DaemonThreads("follow-aside"));
    try {
      repeat(
          threads,
          () -> {
            watch.look();
            return FollowWatch.EVERY;
          });
      for (Companion companion : companions) {
        awaitReady(companion);
        repeat(threads, companion::work);
      }
      follow(saved());
    } catch (InterruptedException e) {
      if (!state.isStopping()) {
        throw e;
      }
    } finally {
      threads.shutdownNow();
      teller.accept(watch.report());
    }
  }

  /**
   * Has {@link #run} end: what is in flight gets a few seconds to be acknowledged, then the
   * position is saved. Does not wait for that.
   */
  public void stop() {
    state.stop();
    tally.wake();
  }

  /** Whether all that was there at the beginning, or after the last gap, is acknowledged. */
  public boolean isFollowing() {
    return state.isFollowing();
  }

  private void checkFolders() throws IOException {
    var unused = folder(options.file(), "the lease file");
    if (options.position().isPresent()) {
      Path folder = folder(options.position().get(), "the position");
      if (!Files.isWritable(folder)) {
        throw new IOException(
            folder + ": may not be written to (expected so for the position, which is replaced)");
      }
    }
  }

  private static Path folder(Path file, String what) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder)) {
      throw new NotDirectoryException(
          "no folder " + folder + " for " + what + " " + file + " (expected it to exist)");
    }
    return folder;
  }

  private Optional<SavedPosition> saved() throws IOException {
    if (positions.isEmpty()) {
      teller.accept("no --position: every start resyncs in full");
      return Optional.empty();
    }
    try {
      return positions.get().load();
    } catch (UnusablePositionException e) {
      LOG.warn("event=position_unusable {}: resyncs in full", e.getMessage());
      return Optional.empty();
    }
  }

  private void awaitReady(Companion companion) throws InterruptedException {
    state.beginWaiting();
    try {
      while (!companion.isReady() && !state.isStopping()) {
        state.pause(AGAIN);
      }
    } finally {
      state.endWaiting();
    }
  }

  // Again and again, after the pause that it returns; a fault in it is told and does not end it.
  private static void repeat(ScheduledThreadPoolExecutor threads, Callable<Duration> task) {
    threads.execute(() -> runAndRepeat(threads, task));
  }

  private static void runAndRepeat(ScheduledThreadPoolExecutor threads, Callable<Duration> task) {
    Duration pause = AGAIN;
    try {
      pause = task.call();
    } catch (InterruptedException e) {
      return;
    } catch (Exception e) {
      LOG.error("event=follower_fault please report it", e);
    }
    if (!threads.isShutdown()) {
      var unused =
          threads.schedule(
              () -> runAndRepeat(threads, task), pause.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void follow(Optional<SavedPosition> saved)
      throws ApiException, InterruptedException, IOException {
    epoch = saved.map(SavedPosition::epoch).orElseGet(System::currentTimeMillis);
    Optional<SavedPosition> from = saved;
    while (!state.isStopping()) {
      try {
        session(from);
      } catch (ApiException e) {
        // Another program came with a higher epoch, and may be long gone.
        if (e.kind() == Kind.FENCED && from.isPresent() && !isOpen) {
          LOG.warn(
              "event=position_unusable another program has fed under this name since, {}: resyncs"
                  + " in full",
              e.getMessage());
        } else if (e.kind() == Kind.RESTORED) {
          state.gap();
          LOG.warn("event=cluster_restored {}: resyncs in full", e.getMessage());
          companions.forEach(Companion::clusterRestored);
        } else {
          throw e;
        }
      }
      epoch = Math.max(System.currentTimeMillis(), epoch + 1);
      from = Optional.empty();
    }
  }

  private void session(Optional<SavedPosition> from)
      throws ApiException, InterruptedException, IOException {
    state.following(false);
    isOpen = false;
    AckListener listener =
        tally.begin(
            from.map(saved -> new Settled(saved.sequence(), Optional.of(saved.position())))
                .orElse(Settled.NOTHING));
    try (FeedStream stream = open(listener)) {
      isOpen = true;
      if (from.isPresent()) {
        SavedPosition saved = from.get();
        if (!stream.opened().getIncarnation().equals(saved.incarnation())
            || stream.opened().getLastSequence() < saved.sequence()) {
          throw new ApiException(
              Kind.RESTORED,
              "the cluster was restored, or the source removed, since the position was saved");
        }
      }
      FollowSession.Lasting lasting =
          new FollowSession.Lasting(options, journal, tally, faults, state, positions, teller);
      new FollowSession(lasting, stream, epoch).run(from);
    }
  }

  private FeedStream open(AckListener listener) throws ApiException, InterruptedException {
    state.beginWaiting();
    try {
      return FeedStream.open(
          servers,
          new FeederId(options.source(), options.feeder(), epoch),
          FeedOptions.DEFAULT
              .asService()
              .withGiveUpAfter(PATIENCE)
              .withSourceClock(System::currentTimeMillis),
          listener);
    } finally {
      state.endWaiting();
    }
  }
}
