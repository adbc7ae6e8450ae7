package bindery.feeder.tail;

import bindery.apiclient.ApiException;
import bindery.base.Scheduler;
import bindery.feeder.ConfirmationSender;
import bindery.feeder.CoverageState;
import bindery.feeder.EntryCounter;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntryWriter;
import bindery.feeder.FeedEntryWriter.EntryLocation;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederRuntime;
import bindery.feeder.FilePosition;
import bindery.feeder.ItemTracker;
import bindery.feeder.StopSignal;
import bindery.util.Backoff;
import bindery.v1.Alive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a lease file over one feed stream: runs a full resync or resumes from a saved position,
 * then sends each new row, and resyncs after every gap.
 *
 * <p>The session moves through these {@linkplain Phase phases}:
 *
 * <pre>
 * from      event                                                      to
 * READING   the session starts at a saved position                     TAILING
 * READING   the rows that existed at the start of the resync are read  DRAINING
 * DRAINING  all items are acknowledged, and an end mark is sent        ENDING
 * DRAINING  all items are acknowledged, and no end mark is needed      TAILING
 * ENDING    the end mark is acknowledged                               TAILING
 * any       the file was closed, and is opened again                   READING
 * </pre>
 *
 * <p>A gap, a switch to another file or a due resync closes the file. The phase stays until the
 * file is open again, so a tailer that stops meanwhile still saves its acknowledged position.
 *
 * <p>Runs on one thread that never blocks on the cluster. While the window is full it stops reading
 * but keeps polling the file, so that the server can rotate it meanwhile.
 */
final class TailerSession {
  private static final Logger LOG = LoggerFactory.getLogger(TailerSession.class);

  private static final int ROWS_PER_STEP = 1_000;
  private static final long SAVE_INTERVAL_NANOS = 1_000_000_000L;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration MISSING_WARNING_DELAY = Duration.ofSeconds(2);
  private static final Duration RESYNC_DELAY_MIN = Duration.ofSeconds(1);
  private static final Duration RESYNC_DELAY_MAX = Duration.ofSeconds(30);

  private final TailerOptions options;
  private final TailerInput input;
  private final FeedStream stream;
  private final FeedEntryWriter writer;
  private final BooleanSupplier confirmsWithHeartbeats;
  private final ItemTracker items;
  private final EntryCounter counter;
  private final CoverageState coverage;
  private final StopSignal stopSignal;
  private final FailedRowTracker failedRows;
  private final TailerState state;
  private final Consumer<String> reporter;
  private final Consumer<FilePosition> lossCheck;
  private final Consumer<String> lossListener;
  private final Optional<PositionFile> positionFile;
  private final Scheduler scheduler;
  private final TailerDelay delay;
  private final EndOfFileTracker endOfFile;

  private Phase phase = Phase.READING;
  private LeaseJournal.@Nullable Tail tail; // null while the file is closed
  private long unfinishedBytes; // at the end of the file, when a resync last reached it
  private Duration resyncDelay = Duration.ZERO; // before the next resync
  private boolean hasSentHeartbeat;

  // The failures since the last resync began; see isComplete.
  private boolean hasFailedRow;
  private long rejectedBefore; // the rejects that are older, or that hasFailedRow covers
  private long failedFileNumber; // number of the file with the last failed row
  private boolean isCleanedUp; // the server has cleaned up that file, which causes the next resync

  private Optional<SavedPosition> saved = Optional.empty(); // by this session, since its resync
  private long resumedSequence; // what the cluster had acknowledged before this session
  private long savedNanos;
  private long attemptedSession; // the session at the last attempt to save

  private enum Phase {
    /** Reading the rows that existed when the resync began. */
    READING,
    /** Waiting for all acknowledgements before ending the resync. */
    DRAINING,
    /** Waiting for the end of the resync to be acknowledged. */
    ENDING,
    /** The resync is finished or was not needed. */
    TAILING
  }

  /**
   * The state shared by all sessions of a tailer.
   *
   * @param positionFile empty if the position is not saved
   * @param reporter receives status lines for the operator
   * @param confirmsWithHeartbeats whether each confirmation needs a heartbeat, because the cluster
   *     expects them and no task probes the server
   * @param lossCheck receives the last row before a gap, and ends the session if the file has lost
   *     it
   */
  record Context(
      FeederRuntime runtime,
      TailerOptions options,
      TailerInput input,
      EntryCounter counter,
      FailedRowTracker failedRows,
      TailerState state,
      Optional<PositionFile> positionFile,
      Consumer<String> reporter,
      BooleanSupplier confirmsWithHeartbeats,
      Consumer<FilePosition> lossCheck) {}

  TailerSession(Context context, FeedStream stream) {
    FeederRuntime runtime = context.runtime();
    scheduler = runtime.scheduler();
    items = runtime.items();
    coverage = runtime.coverage();
    stopSignal = runtime.stopSignal();
    lossListener = runtime.lifecycle()::holdLostLeases;
    options = context.options();
    input = context.input();
    counter = context.counter();
    failedRows = context.failedRows();
    state = context.state();
    positionFile = context.positionFile();
    reporter = context.reporter();
    confirmsWithHeartbeats = context.confirmsWithHeartbeats();
    lossCheck = context.lossCheck();
    delay = new TailerDelay(scheduler, scheduler::nanoTime);
    savedNanos = scheduler.nanoTime() - SAVE_INTERVAL_NANOS;
    writer = new FeedEntryWriter(items, counter);
    endOfFile = new EndOfFileTracker(scheduler);
    this.stream = stream;
  }

  /** Makes history unknown from that time until now. Call it before {@link #run}. */
  void reportGap(Instant since) {
    coverage.heartbeats().send(Alive.newBuilder().setMissingSince(since.getEpochSecond()).build());
    // The rest of the gap, up to the resync, is the time that no session has confirmed.
    coverage.heartbeats().send(Alive.getDefaultInstance());
  }

  /**
   * Feeds until the tailer is stopped, then saves the position.
   *
   * @param from the position to resume from; empty for a full resync
   * @throws ApiException if the stream has failed permanently
   */
  void run(Optional<SavedPosition> from) throws ApiException, InterruptedException, IOException {
    stream.reportLag(delay::millis);
    stream.paceBatches(() -> false); // the server never waits for a tailer
    try {
      if (from.isPresent()) {
        resumeFrom(from.get());
      }
      while (!stopSignal.isStopping()) {
        stream.throwIfFailed();
        step();
      }
      items.drain(DRAIN_TIMEOUT);
      save();
    } finally {
      state.setCaughtUp(false);
      closeTail();
    }
  }

  private void resumeFrom(SavedPosition from) {
    writer.advanceTo(from.position());
    resumedSequence = from.sequence();
    coverage.confirmations().resume(scheduler.instant());
    try {
      tail = input.journal().resume(from.position());
      hasFailedRow = !from.isSwept();
      rejectedBefore = counter.counts().rejected();
      enter(Phase.TAILING);
      save();
      reporter.accept(
          "resuming from "
              + from.position()
              + (from.isSwept()
                  ? " without a resync"
                  : ", and then resyncing, because a row may have failed"));
      if (hasFailedRow) {
        state.requestResync(); // only that finds the row again, for the warning
      }
    } catch (GapException | IOException e) {
      onGap(e);
    }
  }

  private void enter(Phase next) {
    phase = next;
    delay.setResyncing(next != Phase.TAILING);
    state.setCaughtUp(next == Phase.TAILING);
  }

  /** Returns true if no row was malformed or rejected since the last resync began. */
  private boolean isComplete() {
    return !hasFailedRow && counter.counts().rejected() == rejectedBefore;
  }

  private void step() throws ApiException, InterruptedException {
    try {
      LeaseJournal.Tail current = tail;
      if (current == null) {
        if (!switchFile()) {
          beginResync();
        }
        return;
      }
      items.sendFollowUps();
      if (items.hasCapacity() && coverage.heartbeats().sendIfDue(Alive.getDefaultInstance())) {
        hasSentHeartbeat = true;
      }
      if (phase == Phase.READING || phase == Phase.TAILING) {
        read(current);
      } else {
        finishResync(current);
      }
      if (tail == current) {
        state.setUnreadBytes(current.unreadBytes());
        warnIfMissing(current);
        saveIfDue();
      }
    } catch (GapException | IOException e) {
      if (!stopSignal.isStopping()) {
        Optional<FilePosition> lastRead = tail == null ? Optional.empty() : tail.position();
        onGap(e);
        lastRead.ifPresent(lossCheck);
      }
    }
  }

  private void beginResync() throws IOException, ApiException, InterruptedException {
    // Drain first, so that rejects from before the gap do not count against the new resync.
    if (items.hasInFlight()) {
      items.awaitProgress(options.pollInterval().toMillis());
      return;
    }
    stopSignal.sleep(resyncDelay);
    Duration previousDelay = resyncDelay;
    // reset when a resync finishes
    resyncDelay =
        resyncDelay.isZero() ? RESYNC_DELAY_MIN : Backoff.longer(resyncDelay, RESYNC_DELAY_MAX);
    var unused = state.takeResyncRequest(); // this resync fulfills it
    long initialBytes;
    try {
      LeaseJournal.Tail opened = input.journal().open();
      tail = opened;
      initialBytes = opened.unreadBytes();
    } catch (NoSuchFileException e) {
      resyncDelay = previousDelay;
      LOG.warn(
          "event=lease_file_missing {}: the lease file does not exist; waiting for it"
              + " to be created; check the path and that the DHCP server is running",
          input.file());
      stopSignal.sleep(options.pollInterval());
      return;
    }
    endOfFile.onResyncBegun();
    // Rows can be missed between the closing of the file and its opening, also without a gap.
    coverage.confirmations().stop();
    coverage.resyncs().begin();
    deleteSavedPosition();
    hasFailedRow = false;
    rejectedBefore = counter.counts().rejected();
    failedRows.beginResync(isCleanedUp);
    isCleanedUp = false;
    failedFileNumber = 0;
    enter(Phase.READING);
    state.beginResync(initialBytes, counter.counts().read());
    reporter.accept("starting a full resync of " + input.file());
    if (marksResyncs()) {
      writer.beginSync(state::resyncShare);
    }
  }

  // Call this only at the end of the old file. Its last releases may be in no other one.
  private boolean switchFile() throws IOException {
    Optional<TailerInput.Switch> next = input.switchIfRequested();
    if (next.isPresent()) {
      next.get().loss().ifPresent(lossListener);
      closeTail();
    }
    return next.isPresent();
  }

  private void read(LeaseJournal.Tail current)
      throws IOException, GapException, ApiException, InterruptedException {
    for (int i = 0; i < ROWS_PER_STEP; i++) {
      if (!items.hasCapacity()) {
        current.pollIfDue();
        items.awaitProgress(options.pollInterval().toMillis());
        return;
      }
      endOfFile.beforeRead();
      FeedEntry entry = current.next();
      if (entry == null) {
        delay.recordEndOfFile();
        endOfFile.onEndOfFile();
      } else {
        delay.record(entry);
        feedEntry(
            isSkippedByGuest(entry)
                ? new Ignored(entry.lines(), "replaced row")
                : endOfFile.withEndTimes(entry),
            new EntryLocation(current.fileNumber(), current.position()));
      }
      if (phase == Phase.READING
          && (entry == null ? isAtCleanEnd(current) : current.hasReadInitialContent())) {
        enter(Phase.DRAINING);
        return;
      }
      if (entry == null) {
        if (switchFile()) {
          return;
        }
        // A requested resync waits until all rows are read and the file exists, because closing
        // the tail loses the rows that only its open files have.
        if (phase == Phase.TAILING && Files.exists(input.file()) && state.takeResyncRequest()) {
          closeTail();
        } else if (phase == Phase.TAILING) {
          confirmIfDue(current);
          resyncIfWorthwhile(current);
        }
        stopSignal.sleep(options.pollInterval());
        return;
      }
    }
  }

  // A guest's resync removes nothing, but the cluster must not take its rows for live updates.
  private boolean marksResyncs() {
    return options.isAuthoritative() || stream.feeder().isGuest();
  }

  // The earlier rows of a copied file are the owner's past, and must not be applied again.
  private boolean isSkippedByGuest(FeedEntry entry) {
    return phase == Phase.READING
        && stream.feeder().isGuest()
        && input.journal().marksLastEntries()
        && entry instanceof FeedEntry.Update update
        && !update.exchange().getCurrent();
  }

  private void confirmIfDue(LeaseJournal.Tail current) {
    if (current.missingFor().compareTo(options.pollInterval()) > 0) {
      return;
    }
    ConfirmationSender confirmations = coverage.confirmations();
    boolean isSent = false;
    if (options.isAuthoritative() && isComplete()) {
      // For one poll interval, the rows of a new file can go unnoticed.
      isSent = endOfFile.confirmIfDue(time -> confirmations.confirm(time, options.pollInterval()));
    } else if (!hasSentHeartbeat && stream.isClockSampleDue(scheduler.nanoTime())) {
      // Heartbeats carry the clock too, and would stop confirming history after this item.
      isSent = endOfFile.confirmIfDue(confirmations::confirmNothing);
    }
    if (isSent && confirmsWithHeartbeats.getAsBoolean()) {
      coverage.heartbeats().send(Alive.getDefaultInstance());
    }
  }

  // A file that ends within an entry may be a truncated copy, so the resync waits for the rest.
  private boolean isAtCleanEnd(LeaseJournal.Tail current) throws IOException, GapException {
    if (!current.hasHeader()) {
      return false;
    }
    long unread = current.unreadBytes();
    if (unread > 0 && unread == unfinishedBytes) {
      LOG.warn(
          "event=resync_incomplete {} ends in the middle of an entry; the resync removes no leases"
              + " until the DHCP server writes the rest",
          input.file());
    }
    unfinishedBytes = unread;
    return unread == 0;
  }

  // A cleanup may have removed the failed row; otherwise retry after a delay.
  private void resyncIfWorthwhile(LeaseJournal.Tail current) throws IOException {
    long rejected = counter.counts().rejected();
    if (rejected != rejectedBefore) {
      rejectedBefore = rejected;
      hasFailedRow = true;
      failedFileNumber = counter.rejectedFile();
    }
    boolean mayHelp = hasFailedRow && failedRows.mayCleanupHelp();
    isCleanedUp = mayHelp && current.isCleanedUp(failedFileNumber);
    if (isCleanedUp || failedRows.isResyncDue()) {
      reporter.accept(
          "retrying with a full resync because some rows were malformed or rejected"
              + (isCleanedUp ? ", and the DHCP server has since cleaned up its lease file" : ""));
      closeTail();
    }
  }

  private void finishResync(LeaseJournal.Tail current)
      throws IOException, GapException, ApiException, InterruptedException {
    current.pollIfDue();
    if (!items.isIdle()) {
      items.awaitProgress(options.pollInterval().toMillis());
      return;
    }
    boolean isComplete = isComplete();
    if (phase == Phase.DRAINING && marksResyncs()) {
      writer.endSync(isComplete);
      enter(Phase.ENDING);
      return;
    }
    hasFailedRow = !isComplete;
    rejectedBefore = counter.counts().rejected();
    resyncDelay = Duration.ZERO;
    coverage.resyncs().end(isComplete, scheduler.instant());
    enter(Phase.TAILING);
    boolean hasNewFailure = failedRows.endResync(isComplete);
    reporter.accept(
        (isComplete ? "resynced: " : "resynced, except for rows that could not be fed: ")
            + counter.counts().summary());
    if (!isComplete && options.isAuthoritative() && hasNewFailure) {
      LOG.warn(
          "event=resync_incomplete some rows were malformed or rejected, so the resync"
              + " removes no leases; it will be retried after the DHCP server's next lease"
              + " file cleanup; see the row_malformed and row_rejected lines");
    }
  }

  private void feedEntry(FeedEntry entry, EntryLocation location)
      throws ApiException, InterruptedException {
    boolean isTruncated =
        entry instanceof Ignored ignored && ignored.kind().equals(Ignored.UNFINISHED);
    Malformed malformed =
        writer.put(
            isTruncated
                ? new Malformed(
                    entry.lines(),
                    "unfinished",
                    "the last row of a rotated lease file is incomplete")
                : entry,
            location);
    if (malformed == null) {
      return;
    }
    hasFailedRow = true;
    if (phase == Phase.TAILING) {
      failedFileNumber = location.fileNumber();
    }
    if (failedRows.add(malformed.lease(), malformed.lines(), malformed.reason())) {
      LOG.warn("event=row_malformed {}: {}; skipped", malformed.lines(), malformed.reason());
    }
  }

  private void onGap(Exception reason) {
    // The message of an IOException may be only the file name.
    String text = reason instanceof IOException ? reason.toString() : reason.getMessage();
    coverage.gaps().open(String.valueOf(text));
    LOG.warn("event=lease_file_gap {}; running a full resync", text);
    try {
      closeTail();
    } catch (IOException e) {
      LOG.warn(
          "event=lease_file_gap cannot close the lease file: {}; the resync opens it again",
          e.getMessage());
    }
  }

  private void closeTail() throws IOException {
    LeaseJournal.Tail current = tail;
    tail = null;
    if (current != null) {
      current.close();
    }
  }

  private void warnIfMissing(LeaseJournal.Tail current) {
    if (current.missingFor().compareTo(MISSING_WARNING_DELAY) > 0) {
      LOG.warn(
          "event=lease_file_missing {}: the lease file was deleted or renamed; still reading the"
              + " open file, and waiting for a new one",
          input.file());
    }
  }

  private void deleteSavedPosition() {
    saved = Optional.empty();
    try {
      if (positionFile.isPresent()) {
        positionFile.get().delete();
      }
    } catch (IOException e) {
      LOG.warn(
          "event=position_not_saved cannot delete the old position file: {}; the resync"
              + " continues; check the permissions of the file's directory",
          e.getMessage());
    }
  }

  private void saveIfDue() {
    // After a restart, a session that was not saved would look like another program's.
    if (scheduler.nanoTime() - savedNanos >= SAVE_INTERVAL_NANOS
        || stream.opened().getSession() != attemptedSession) {
      save();
    }
  }

  // Saves only acknowledged progress, and not during a resync, which a restart must repeat.
  private void save() {
    // Read first, so that the sequence and the failures below cover the rows up to this position.
    Optional<FilePosition> position = writer.ackedPosition();
    long session = stream.opened().getSession();
    attemptedSession = session;
    // A guest's position would let its next start skip the rows that a guest may not apply.
    if (positionFile.isEmpty()
        || stream.feeder().isGuest()
        || phase != Phase.TAILING
        || position.isEmpty()) {
      return;
    }
    SavedPosition next =
        new SavedPosition(
            options.positionOwner(input.file()),
            stream.feeder().epoch(),
            session,
            Math.max(resumedSequence, items.ackedSequence()),
            stream.opened().getIncarnation(),
            !items.isAwaitingOutcome() && isComplete(),
            position.get());
    if (saved.filter(last -> resumesAlike(last, next)).isPresent()) {
      return;
    }
    savedNanos = scheduler.nanoTime();
    try {
      positionFile.get().save(next);
      saved = Optional.of(next);
    } catch (IOException e) {
      LOG.warn(
          "event=position_not_saved {}; feeding continues, but after a restart some"
              + " rows will be read again; check the space and permissions of the position"
              + " file's directory",
          e.toString());
    }
  }

  private static boolean resumesAlike(SavedPosition one, SavedPosition other) {
    return one.position().equals(other.position())
        && one.isSwept() == other.isSwept()
        && one.session() == other.session();
  }
}
