package bindery.feeder;

import bindery.base.Scheduler;
import bindery.feeder.AckListener.Committed;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.model.Ipv6Address;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.ItemWarning;
import bindery.v1.RejectReason;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks feed entries from submission to acknowledgement, counting their outcomes by line and
 * recording the acknowledged file position.
 *
 * <p>Acknowledgements arrive in submission order, so the entries wait in a queue with their
 * positions. An entry that produces no item is acknowledged with the preceding item. A caller that
 * must not block checks {@link #hasCapacity} first; its limits are below the stream's window.
 * Thread-safe, with a single submitting thread.
 */
public final class FeedTracker {
  public static final int ITEMS_MAX = 8_192;

  static final int BYTES_MAX = 2 << 20;

  private final Scheduler scheduler;
  private final RejectListener rejectListener;
  private final WarningListener warningListener;

  @GuardedBy("this") private final Deque<InFlight> inFlight = new ArrayDeque<>();

  @GuardedBy("this") private final Deque<FollowUp> followUps = new ArrayDeque<>();

  @GuardedBy("this") private final Map<String, Long> ignored = new TreeMap<>();

  @GuardedBy("this") private long bytes;

  @GuardedBy("this") private AckedProgress acked = AckedProgress.NONE;

  @GuardedBy("this") private long rejectedFile;

  @GuardedBy("this") private long read;

  @GuardedBy("this") private long accepted;

  @GuardedBy("this") private long stale;

  @GuardedBy("this") private long rejected;

  @GuardedBy("this") private long malformed;

  @GuardedBy("this") private long skipped;

  @GuardedBy("this") private long warned;

  @GuardedBy("this") private long seenBefore;

  @GuardedBy("this") private long waiting;

  @GuardedBy("this") private long progressNanos;

  @GuardedBy("this") private long streamNumber;

  @GuardedBy("this") private long syncNumber;

  @GuardedBy("this") private long wakeups; // incremented to wake waiting threads

  /**
   * An unacknowledged item.
   *
   * @param update null for a control item
   * @param isProbe whether it is a probe for an entry that is already counted
   * @param sync the number of the current or last resync
   */
  private record InFlight(
      @Nullable Update update, EntryLocation location, int bytes, boolean isProbe, long sync) {
    InFlight withLocation(EntryLocation next) {
      return new InFlight(update, next, bytes, isProbe, sync);
    }

    /** Returns the probe for this item, without the position, which is already acknowledged. */
    InFlight asProbe() {
      return new InFlight(
          update, new EntryLocation(location.fileNumber(), Optional.empty()), bytes, true, sync);
    }

    int linesWaiting() {
      return isProbe ? 0 : lines().count();
    }

    LineRange lines() {
      return update == null ? LineRange.NONE : update.lines();
    }

    String lease() {
      return update == null ? "" : FeedTracker.firstLease(update);
    }
  }

  /**
   * A follow-up item to send: a probe for a lost outcome, or an {@link OversizedClientMarker}
   * marker.
   */
  private record FollowUp(InFlight item, Item followUpItem) {}

  static String firstLease(Update update) {
    return update.exchange().getLeasesCount() == 0
        ? ""
        : Ipv6Address.of(update.exchange().getLeases(0).getAddress().toByteArray()).toString();
  }

  /**
   * The location of an entry.
   *
   * @param fileNumber see {@code LeaseJournal.Tail.fileNumber}
   * @param endPosition the position after the entry; empty if positions are not tracked
   */
  public record EntryLocation(long fileNumber, Optional<FilePosition> endPosition) {
    /** Used for input that is not tailed. */
    public static final EntryLocation NONE = new EntryLocation(0, Optional.empty());
  }

  /** Receives each item that the cluster rejects; must not block. */
  @FunctionalInterface
  public interface RejectListener {
    /**
     * Reports a rejected item.
     *
     * @param lease its first lease; empty for a control item
     */
    void rejected(LineRange lines, String lease, String reason);
  }

  /** Receives the problems that do not make a resync incomplete; must not block. */
  @FunctionalInterface
  public interface WarningListener {
    /** Reports an entry that was skipped, or fed without some part; the message says which. */
    void warn(LineRange lines, String message);
  }

  /**
   * The acknowledged progress.
   *
   * @param sequence the sequence of the last acknowledged item
   * @param position the position after the last acknowledged entry, if any
   */
  public record AckedProgress(long sequence, Optional<FilePosition> position) {
    public static final AckedProgress NONE = new AckedProgress(0, Optional.empty());
  }

  /**
   * A snapshot of the counters, in lines.
   *
   * @param rejected rejected by the cluster
   * @param malformed invalid or too large
   * @param skipped with a client that the cluster cannot store
   * @param warned partly ignored by the node; also counted under their outcome
   * @param seenBefore already applied before a resend
   * @param waiting not yet acknowledged
   * @param ignored ignored lines by kind
   */
  public record Counts(
      long read,
      long accepted,
      long stale,
      long rejected,
      long malformed,
      long skipped,
      long warned,
      long seenBefore,
      long waiting,
      Map<String, Long> ignored) {
    public Counts {
      ignored = Map.copyOf(ignored);
    }

    public long failures() {
      return rejected + malformed;
    }

    public String summary() {
      return "rows "
          + read
          + ", accepted "
          + (accepted + seenBefore)
          + ", already known "
          + stale
          + ", rejected "
          + rejected
          + ", malformed "
          + malformed
          + ", left out "
          + ignored.values().stream().mapToLong(Long::longValue).sum()
          + (skipped == 0 ? "" : ", skipped " + skipped)
          + (warned == 0 ? "" : ", with warnings " + warned);
    }
  }

  public FeedTracker(
      Scheduler scheduler, RejectListener rejectListener, WarningListener warningListener) {
    this.warningListener = warningListener;
    this.scheduler = scheduler;
    this.rejectListener = rejectListener;
    progressNanos = scheduler.nanoTime();
  }

  public AckListener begin() {
    return begin(AckedProgress.NONE);
  }

  /**
   * Discards the items in flight and returns the listener for a new stream. The counters are kept,
   * and late acknowledgements of earlier streams are ignored.
   *
   * @param from the progress acknowledged so far
   */
  public synchronized AckListener begin(AckedProgress from) {
    inFlight.clear();
    followUps.clear();
    bytes = 0;
    waiting = 0;
    acked = from;
    progressNanos = scheduler.nanoTime();
    streamNumber++;
    long ownNumber = streamNumber;
    return items -> onCommitted(ownNumber, items);
  }

  /**
   * Drops pending probes when a full resync begins. They no longer matter, and would keep leases
   * that are gone.
   */
  synchronized void beginSync() {
    syncNumber++;
    followUps.clear();
  }

  /** Registers an entry just before its item is sent. */
  synchronized void trackEntry(Update update, int itemBytes, EntryLocation location) {
    read += update.lines().count();
    waiting += update.lines().count();
    add(new InFlight(update, location, itemBytes, false, syncNumber));
  }

  synchronized void trackControlItem() {
    add(new InFlight(null, EntryLocation.NONE, 0, false, syncNumber));
  }

  /**
   * Registers and returns the next follow-up item, if there is one and it fits. The caller must
   * send it.
   */
  synchronized Optional<Item> takeFollowUp() {
    FollowUp next = hasCapacity() ? followUps.poll() : null;
    if (next == null) {
      return Optional.empty();
    }
    add(next.item());
    return Optional.of(next.followUpItem());
  }

  @GuardedBy("this") private void add(InFlight item) {
    if (inFlight.isEmpty()) {
      progressNanos = scheduler.nanoTime();
    }
    inFlight.add(item);
    bytes += item.bytes();
  }

  public synchronized void recordMalformed(LineRange lines, EntryLocation location) {
    read += lines.count();
    malformed += Math.max(1, lines.count());
    advanceWithoutItem(location);
  }

  synchronized void recordSkipped(Skipped entry, EntryLocation location) {
    read += entry.lines().count();
    skipped += entry.lines().count();
    warningListener.warn(entry.lines(), entry.reason() + "; skipped");
    advanceWithoutItem(location);
  }

  synchronized void recordIgnored(Ignored entry, EntryLocation location) {
    read += entry.lines().count();
    ignored.merge(entry.kind(), (long) entry.lines().count(), Long::sum);
    advanceWithoutItem(location);
  }

  @GuardedBy("this") private void advanceWithoutItem(EntryLocation location) {
    if (location.endPosition().isEmpty()) {
      return;
    }
    if (inFlight.isEmpty()) {
      acked = new AckedProgress(acked.sequence(), location.endPosition());
    } else {
      inFlight.add(inFlight.removeLast().withLocation(location));
    }
  }

  private synchronized void onCommitted(long stream, Committed items) {
    if (stream != streamNumber) {
      return;
    }
    Map<Long, ItemResult> results = new HashMap<>();
    items.results().forEach(result -> results.put(result.getSequence(), result));
    Map<Long, ItemWarning> warningsBySequence = new HashMap<>();
    items.warnings().forEach(warning -> warningsBySequence.put(warning.getSequence(), warning));
    Optional<FilePosition> position = acked.position();
    for (long sequence = items.firstSequence(); sequence <= items.throughSequence(); sequence++) {
      InFlight item = inFlight.remove();
      bytes -= item.bytes();
      waiting -= item.linesWaiting();
      if (item.location().endPosition().isPresent()) {
        position = item.location().endPosition();
      }
      ItemResult result = results.getOrDefault(sequence, ItemResult.getDefaultInstance());
      count(item, result);
      ItemWarning warning = warningsBySequence.get(sequence);
      if (warning != null && !item.isProbe() && result.getOutcome() != Outcome.REJECTED) {
        warned += item.lines().count();
        warningListener.warn(item.lines(), warning.getMessage() + "; the lease is kept");
      }
    }
    acked = new AckedProgress(items.throughSequence(), position);
    progressNanos = scheduler.nanoTime();
    wake();
  }

  @GuardedBy("this") private void count(InFlight item, ItemResult result) {
    int lines = item.lines().count();
    if (item.isProbe()) {
      if (result.getOutcome() == Outcome.SEEN_BEFORE) {
        queueProbe(item);
        return;
      }
      if (result.getOutcome() != Outcome.REJECTED) {
        return; // it was accepted the first time and stays counted as seen before
      }
      seenBefore -= lines;
    }
    switch (result.getOutcome()) {
      case REJECTED -> countRejected(item, result);
      case SEEN_BEFORE -> {
        seenBefore += lines;
        queueProbe(item);
      }
      case STALE -> {
        // If no lease is listed as stale, the leases were accepted and only the client's CLT was
        // not newer.
        boolean isNoLease = item.update() == null || item.update().exchange().getLeasesCount() == 0;
        int staleLines = isNoLease ? lines : Math.min(lines, result.getStaleLeasesCount());
        stale += staleLines;
        accepted += lines - staleLines;
      }
      case ACCEPTED, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> accepted += lines;
    }
  }

  @GuardedBy("this") private void countRejected(InFlight item, ItemResult result) {
    Update update = item.update();
    if (update != null && OversizedClientMarker.isLimitExceeded(result)) {
      skipped += item.lines().count();
      warningListener.warn(item.lines(), reason(result) + "; skipped");
      if (item.sync() == syncNumber && update.exchange().getLeasesCount() > 0) {
        Item marker = OversizedClientMarker.marker(update.exchange());
        followUps.add(
            new FollowUp(
                new InFlight(
                    null, EntryLocation.NONE, marker.getSerializedSize(), false, syncNumber),
                marker));
      }
      return;
    }
    rejected += Math.max(1, item.lines().count()); // control items have no lines
    rejectedFile = update == null ? rejectedFile : item.location().fileNumber();
    rejectListener.rejected(item.lines(), item.lease(), reason(result));
  }

  @GuardedBy("this") private void queueProbe(InFlight item) {
    if (item.update() != null && item.sync() == syncNumber) {
      LostAckProbe.of(FeedEntryWriter.toItem(item.update()))
          .ifPresent(followUpItem -> followUps.add(new FollowUp(item.asProbe(), followUpItem)));
    }
  }

  private static String reason(ItemResult result) {
    RejectReason reason = result.getReason();
    return result.getMessage().isEmpty()
        ? reason.toString()
        : result.getMessage() + " [" + reason + "]";
  }

  /** Returns whether another item can be sent without blocking. */
  public synchronized boolean hasCapacity() {
    return inFlight.size() < ITEMS_MAX && bytes < BYTES_MAX;
  }

  /** Returns whether the outcome of every item is known. */
  public synchronized boolean isIdle() {
    return inFlight.isEmpty() && followUps.isEmpty();
  }

  /** Returns whether a follow-up for an already acknowledged entry is outstanding. */
  public synchronized boolean isAwaitingOutcome() {
    return !followUps.isEmpty() || inFlight.stream().anyMatch(InFlight::isProbe);
  }

  public synchronized boolean hasInFlight() {
    return !inFlight.isEmpty();
  }

  public synchronized void awaitProgress(long millis) throws InterruptedException {
    long before = wakeups;
    long deadline = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!inFlight.isEmpty() && wakeups == before) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - scheduler.nanoTime());
      if (left <= 0) {
        return;
      }
      scheduler.await(this, left);
    }
  }

  public synchronized void wake() {
    wakeups++;
    scheduler.signalAll(this);
  }

  /** Returns how long items have waited without any acknowledgement; 0 if none is in flight. */
  public synchronized long waitingSeconds() {
    return inFlight.isEmpty()
        ? 0
        : TimeUnit.NANOSECONDS.toSeconds(scheduler.nanoTime() - progressNanos);
  }

  public synchronized AckedProgress acked() {
    return acked;
  }

  /** Returns the file number of the last rejected entry, or 0. */
  public synchronized long rejectedFile() {
    return rejectedFile;
  }

  /** Returns whether every line read so far could be fed. */
  public synchronized boolean isClean() {
    return rejected + malformed == 0
        && !ignored.containsKey(Ignored.UNFINISHED)
        && !ignored.containsKey(Ignored.EMPTY);
  }

  public synchronized Counts counts() {
    return new Counts(
        read, accepted, stale, rejected, malformed, skipped, warned, seenBefore, waiting, ignored);
  }
}
