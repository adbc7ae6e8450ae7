package bindery.feeder;

import bindery.api.ApiException;
import bindery.feeder.FeedEntry.Fault;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedTally.Place;
import bindery.feeder.FeedTally.Settled;
import bindery.model.Backoff;
import bindery.model.LineLimit;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The following of a lease file over one stream: a full resync unless it goes on from a position,
 * then row after row, and another full resync after every gap.
 *
 * <p>One thread, which never waits for the cluster: while too much is in flight it stops reading,
 * and goes on looking at the file, so that the clean-up may run meanwhile.
 */
final class FollowSession {
  private static final Logger LOG = LoggerFactory.getLogger(FollowSession.class);

  private static final int ROWS_AT_ONCE = 1_000;
  private static final long SAVE_NANOS = 1_000_000_000L;
  private static final Duration STOP_MAX = Duration.ofSeconds(3);
  private static final Duration MISSING_TOLD = Duration.ofSeconds(2);
  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
  private static final Duration RARELY = Duration.ofMinutes(10);

  private final FollowOptions options;
  private final Journal journal;
  private final FeedStream stream;
  private final EntryFeed feed;
  private final long epoch;
  private final FeedTally tally;
  private final RowFaults faults;
  private final FollowState state;
  private final Consumer<String> teller;
  private final Optional<PositionFile> positions;
  private final LineLimit rowWarnings = new LineLimit(10, Duration.ofMinutes(1), System::nanoTime);
  private final LineLimit missingWarnings = new LineLimit(1, RARELY, System::nanoTime);
  private final LineLimit unfinishedWarnings = new LineLimit(1, RARELY, System::nanoTime);
  private final LineLimit saveWarnings = new LineLimit(1, RARELY, System::nanoTime);

  private Journal.@Nullable Tail tail;
  private Phase phase = Phase.READING;
  private boolean isSwept; // and nothing went wrong since
  private long wrongFile; // in which the last row went wrong
  private boolean isCleanedUp; // since then
  private boolean isClean = true; // every row of this resync could be fed
  private long rejectedBefore;
  private long unfinishedBytes; // at the end of the file, when it was last reached in a resync
  private Duration pause = Duration.ZERO; // before the next resync
  private long savedNanos = System.nanoTime() - SAVE_NANOS;
  private Settled saved = Settled.NOTHING;
  private boolean isSavedClean;

  /** How a full resync stands. */
  private enum Phase {
    /** What the set of files held at its beginning is being read. */
    READING,
    /** That is read; its end is put when everything is acknowledged. */
    DRAINING,
    /** Its end is put. */
    ENDING,
    /** It is over, or was not needed. */
    FOLLOWING
  }

  /**
   * What one session after another of a follower has.
   *
   * @param tally told by whichever stream is open
   * @param positions where the position is saved; empty for nowhere
   * @param teller is told a line at a time what an operator may want to know
   */
  record Lasting(
      FollowOptions options,
      Journal journal,
      FeedTally tally,
      RowFaults faults,
      FollowState state,
      Optional<PositionFile> positions,
      Consumer<String> teller) {}

  /** Over a stream that was opened with that epoch. */
  FollowSession(Lasting lasting, FeedStream stream, long epoch) {
    options = lasting.options();
    journal = lasting.journal();
    tally = lasting.tally();
    faults = lasting.faults();
    state = lasting.state();
    positions = lasting.positions();
    teller = lasting.teller();
    feed = new EntryFeed(stream, tally);
    this.stream = stream;
    this.epoch = epoch;
  }

  /**
   * Follows until it is to end, and saves the position then.
   *
   * @param from where to go on; empty for a full resync
   * @throws ApiException if the stream has failed for good
   */
  void run(Optional<SavedPosition> from) throws ApiException, InterruptedException, IOException {
    try {
      if (from.isPresent()) {
        goOnFrom(from.get());
      }
      while (!state.isStopping()) {
        stream.throwIfOver();
        step();
      }
      settle();
    } finally {
      drop();
    }
  }

  private void goOnFrom(SavedPosition from) {
    try {
      tail = journal.from(from.position());
      isSwept = from.isSwept();
      rejectedBefore = tally.counts().rejected();
      enter(Phase.FOLLOWING);
      teller.accept("goes on from " + from.position() + " without a resync");
    } catch (GapException | IOException e) {
      gap(e);
    }
  }

  private void enter(Phase next) {
    phase = next;
    state.following(next == Phase.FOLLOWING);
  }

  private void step() throws ApiException, InterruptedException {
    try {
      Journal.Tail open = tail;
      if (open == null) {
        begin();
        return;
      }
      var unused = feed.putLost();
      if (tally.hasRoom() && state.takeAlive()) {
        feed.alive();
      }
      if (phase == Phase.READING || phase == Phase.FOLLOWING) {
        read(open);
      } else {
        end(open);
      }
      if (tail == open) {
        state.behind(open.behind());
        tellIfMissing(open);
        saveIfDue();
      }
    } catch (GapException | IOException e) {
      if (!state.isStopping()) {
        gap(e);
      }
    }
  }

  private void begin() throws IOException, ApiException, InterruptedException {
    // What is rejected of before a gap is no fault of the new resync.
    if (tally.hasInFlight()) {
      tally.awaitProgress(options.interval().toMillis());
      return;
    }
    state.pause(pause);
    Duration paused = pause;
    pause = pause.isZero() ? PAUSE_MIN : Backoff.longer(pause, PAUSE_MAX); // until it has swept
    try {
      tail = journal.open();
    } catch (NoSuchFileException e) {
      pause = paused;
      if (missingWarnings.admits()) {
        LOG.warn("event=lease_file_missing {}: waits for it", options.file());
      }
      state.pause(options.interval());
      return;
    }
    forget();
    isClean = true;
    isSwept = false;
    rejectedBefore = tally.counts().rejected();
    faults.begin(isCleanedUp);
    isCleanedUp = false;
    wrongFile = 0;
    enter(Phase.READING);
    state.resync();
    teller.accept("full resync of " + options.file());
    if (options.isWhole()) {
      feed.beginSync();
    }
  }

  private void read(Journal.Tail open)
      throws IOException, GapException, ApiException, InterruptedException {
    for (int i = 0; i < ROWS_AT_ONCE; i++) {
      if (!tally.hasRoom()) {
        open.lookIfDue();
        tally.awaitProgress(options.interval().toMillis());
        return;
      }
      FeedEntry entry = open.next();
      if (entry != null) {
        feed(entry, new Place(open.fileNumber(), open.position()));
      }
      if (phase == Phase.READING
          && (entry == null ? isAtCleanEnd(open) : open.isThroughOpening())) {
        enter(Phase.DRAINING);
        return;
      }
      if (entry == null) {
        if (phase == Phase.FOLLOWING) {
          resyncIfWorthwhile(open);
        }
        state.pause(options.interval());
        return;
      }
    }
  }

  // A file that ends within an entry may be a truncated copy, so the resync waits for the rest.
  private boolean isAtCleanEnd(Journal.Tail open) throws IOException, GapException {
    if (!open.isBegun()) {
      return false;
    }
    long behind = open.behind();
    if (behind > 0 && behind == unfinishedBytes && unfinishedWarnings.admits()) {
      LOG.warn(
          "event=resync_incomplete {} ends within an entry; nothing is removed until the server"
              + " writes the rest",
          options.file());
    }
    unfinishedBytes = behind;
    return behind == 0;
  }

  // A clean-up may have taken away the row that could not be fed; else time may tell.
  private void resyncIfWorthwhile(Journal.Tail open) throws IOException {
    long rejected = tally.counts().rejected();
    if (rejected != rejectedBefore) {
      rejectedBefore = rejected;
      isSwept = false;
      wrongFile = tally.rejectedFile();
    }
    boolean isHopeful = options.isWhole() && !isSwept && faults.isHopeful();
    isCleanedUp = isHopeful && open.isCleanedUp(wrongFile);
    if (isCleanedUp || faults.isDue()) {
      teller.accept(
          "not every row could be fed"
              + (isCleanedUp ? ", and the server has cleaned up since" : ""));
      drop();
    }
  }

  private void end(Journal.Tail open)
      throws IOException, GapException, ApiException, InterruptedException {
    open.lookIfDue();
    if (!tally.isIdle()) {
      tally.awaitProgress(options.interval().toMillis());
      return;
    }
    boolean isComplete = isClean && tally.counts().rejected() == rejectedBefore;
    if (phase == Phase.DRAINING && options.isWhole()) {
      feed.endSync(isComplete);
      enter(Phase.ENDING);
      return;
    }
    isSwept = isComplete;
    rejectedBefore = tally.counts().rejected();
    pause = Duration.ZERO;
    enter(Phase.FOLLOWING);
    boolean isNews = faults.end(isComplete);
    if (isComplete || !options.isWhole() || !isNews) {
      teller.accept(
          (isComplete ? "resynced: " : "resynced, but for rows that could not be fed before: ")
              + tally.counts().text());
    } else {
      LOG.warn(
          "event=resync_incomplete not every row could be fed, so nothing is let go of; it is tried"
              + " again when the server has cleaned up");
    }
  }

  private void feed(FeedEntry entry, Place place) throws ApiException, InterruptedException {
    boolean isCutOff = entry instanceof LeftOut left && left.kind().equals(LeftOut.UNFINISHED);
    Fault fault =
        feed.put(
            isCutOff
                ? new Fault(
                    entry.lines(),
                    "unfinished",
                    "not finished, and nothing more is written to this file")
                : entry,
            place);
    if (fault == null) {
      return;
    }
    isClean = false;
    isSwept = false;
    if (phase == Phase.FOLLOWING) {
      wrongFile = place.fileNumber();
    }
    if (faults.add(fault.lease()) && rowWarnings.admits()) {
      LOG.warn(
          "event=row_malformed {}: {}; skipped{}",
          fault.lines(),
          fault.reason(),
          rowWarnings.countedOnly());
    }
  }

  private void gap(Exception reason) {
    state.gap();
    // What the system says of a file may be no more than its name.
    String text = reason instanceof IOException ? reason.toString() : reason.getMessage();
    LOG.warn("event=lease_file_gap {}: resyncs in full", text);
    try {
      drop();
    } catch (IOException e) {
      LOG.warn("event=lease_file_gap {}", e.getMessage());
    }
  }

  private void drop() throws IOException {
    Journal.Tail open = tail;
    tail = null;
    if (open != null) {
      open.close();
    }
  }

  private void tellIfMissing(Journal.Tail open) {
    if (open.missing().compareTo(MISSING_TOLD) > 0 && missingWarnings.admits()) {
      LOG.warn(
          "event=lease_file_missing {}: has gone, what is open is read on; waits for it",
          options.file());
    }
  }

  private void forget() {
    saved = Settled.NOTHING;
    try {
      if (positions.isPresent()) {
        positions.get().forget();
      }
    } catch (IOException e) {
      LOG.warn("event=position_not_saved cannot remove the old position: {}", e.getMessage());
    }
  }

  private void saveIfDue() {
    if (System.nanoTime() - savedNanos >= SAVE_NANOS) {
      save();
    }
  }

  // Only what is acknowledged, and only once the resync is: else the next start must resync.
  private void save() {
    Settled settled = tally.settled();
    if (positions.isEmpty() || phase != Phase.FOLLOWING || settled.position().isEmpty()) {
      return;
    }
    boolean isClean =
        isSwept && tally.counts().rejected() == rejectedBefore && !tally.isAwaitingOutcome();
    if (settled.position().equals(saved.position()) && isClean == isSavedClean) {
      return;
    }
    savedNanos = System.nanoTime();
    try {
      positions
          .get()
          .save(
              new SavedPosition(
                  options.owner(),
                  epoch,
                  settled.sequence(),
                  stream.opened().getIncarnation(),
                  isClean,
                  settled.position().get()));
      saved = settled;
      isSavedClean = isClean;
    } catch (IOException e) {
      if (saveWarnings.admits()) {
        LOG.warn("event=position_not_saved {}; goes on, a restart reads again", e.toString());
      }
    }
  }

  // What is in flight gets a few seconds more.
  private void settle() throws ApiException, InterruptedException {
    long end = System.nanoTime() + STOP_MAX.toNanos();
    while (!tally.isIdle() && System.nanoTime() - end < 0) {
      var unused = feed.putLost();
      tally.awaitProgress(options.interval().toMillis());
    }
    save();
  }
}
