package bindery.feeder;

import bindery.feeder.AckListener.Committed;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedEntry.Lines;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What became of the entries of a source, counted by line, and how far everything is acknowledged.
 *
 * <p>Items are acknowledged in the order in which they were put, so what they stand for waits here
 * in that order, each with the place that is settled once it is acknowledged. An entry that makes
 * no item is settled with the item before it. Who must not block asks for room before it puts: the
 * bounds are below those of the stream's own window. Any thread; one puts.
 */
public final class FeedTally {
  /** The most items in flight before there is no room. */
  public static final int ITEMS_MAX = 8_192;

  /** The most encoded octets in flight before there is no room. */
  static final int BYTES_MAX = 2 << 20;

  private final LongSupplier nanoClock;
  private final Rejects rejects;
  private final Warnings warnings;

  @GuardedBy("this") private final Deque<InFlight> inFlight = new ArrayDeque<>();

  @GuardedBy("this") private final Deque<Lost> lost = new ArrayDeque<>();

  @GuardedBy("this") private final Map<String, Long> leftOut = new TreeMap<>();

  @GuardedBy("this") private long bytes;

  @GuardedBy("this") private Settled settled = Settled.NOTHING;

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

  @GuardedBy("this") private long streams;

  @GuardedBy("this") private long syncs;

  @GuardedBy("this") private long turns; // grows whenever who waits is to look again

  /**
   * An item on its way.
   *
   * @param update null if it stands for no entry
   * @param isAgain whether it asks for what became of one that is counted already
   * @param sync the number of the resync that it belongs to, or follows
   */
  private record InFlight(
      @Nullable Update update, Place place, int bytes, boolean isAgain, long sync) {
    InFlight settling(Place next) {
      return new InFlight(update, next, bytes, isAgain, sync);
    }

    /** The same, which has settled its place. */
    InFlight again() {
      return new InFlight(
          update, new Place(place.fileNumber(), Optional.empty()), bytes, true, sync);
    }

    int linesWaiting() {
      return isAgain ? 0 : lines().count();
    }

    Lines lines() {
      return update == null ? Lines.NONE : update.lines();
    }

    String lease() {
      return update == null ? "" : FeedTally.lease(update);
    }
  }

  /** A follow-up item to send: the question for a lost outcome, or a {@link ClientLimit} marker. */
  private record Lost(InFlight item, Item question) {}

  /** The first address or prefix that it is about; empty if there is none. */
  static String lease(Update update) {
    return update.exchange().getLeasesCount() == 0
        ? ""
        : Ipv6Address.of(update.exchange().getLeases(0).getAddress().toByteArray()).toString();
  }

  /**
   * Where an entry stood.
   *
   * @param fileNumber of its file, by {@link Journal.Tail#fileNumber}
   * @param behind how to go on behind it; empty if that is not kept
   */
  public record Place(long fileNumber, Optional<FilePosition> behind) {
    /** Of what is not followed. */
    public static final Place NONE = new Place(0, Optional.empty());
  }

  /** Is told of each item that the cluster rejects; must not block. */
  @FunctionalInterface
  public interface Rejects {
    /**
     * One was.
     *
     * @param lease its first lease; empty for an item that stands for no entry
     * @param reason why
     */
    void rejected(Lines lines, String lease, String reason);
  }

  /** Receives the problems that do not make a resync incomplete; must not block. */
  @FunctionalInterface
  public interface Warnings {
    /** Reports an entry that was skipped, or fed without some part; the message says which. */
    void warn(Lines lines, String message);
  }

  /**
   * How far everything is acknowledged.
   *
   * @param sequence of the last item
   * @param position behind the last entry; empty if there was none yet
   */
  record Settled(long sequence, Optional<FilePosition> position) {
    static final Settled NOTHING = new Settled(0, Optional.empty());
  }

  /**
   * The counts at one instant, in lines.
   *
   * @param read all of them
   * @param rejected by the cluster
   * @param malformed that break their format, or are too large
   * @param skipped whose client the cluster cannot store
   * @param warned of which the node ignored a part; also counted by their outcome
   * @param seenBefore that had been applied before a resend
   * @param waiting for their acknowledgement
   * @param leftOut by what they are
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
      Map<String, Long> leftOut) {
    /** Defensive. */
    public Counts {
      leftOut = Map.copyOf(leftOut);
    }

    /** How many could not be fed. */
    public long faults() {
      return rejected + malformed;
    }

    /** In words, for who follows a file. */
    String text() {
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
          + leftOut.values().stream().mapToLong(Long::longValue).sum()
          + (skipped == 0 ? "" : ", skipped " + skipped)
          + (warned == 0 ? "" : ", with warnings " + warned);
    }
  }

  /** Of nothing yet. */
  public FeedTally(LongSupplier nanoClock, Rejects rejects, Warnings warnings) {
    this.warnings = warnings;
    this.nanoClock = nanoClock;
    this.rejects = rejects;
    progressNanos = nanoClock.getAsLong();
  }

  /** Has a first stream tell what it acknowledges. */
  public AckListener begin() {
    return begin(Settled.NOTHING);
  }

  /**
   * Forgets what is in flight, for a new stream; the counts go on.
   *
   * @param from how far everything is acknowledged
   * @return what that stream is to tell of its acknowledgements; one of an earlier stream that
   *     comes late is passed over
   */
  synchronized AckListener begin(Settled from) {
    inFlight.clear();
    lost.clear();
    bytes = 0;
    waiting = 0;
    settled = from;
    progressNanos = nanoClock.getAsLong();
    streams++;
    long mine = streams;
    return items -> committed(mine, items);
  }

  /**
   * A full resync begins, which tells everything anew: what became of earlier entries is of no
   * matter any more, and to ask for it would keep leases that are gone.
   */
  synchronized void beginSync() {
    syncs++;
    lost.clear();
  }

  /** The item of an entry is about to be put; its acknowledgement settles the place. */
  synchronized void putting(Update update, int itemBytes, Place place) {
    read += update.lines().count();
    waiting += update.lines().count();
    add(new InFlight(update, place, itemBytes, false, syncs));
  }

  /** An item that stands for no entry is about to be put. */
  synchronized void puttingNone() {
    add(new InFlight(null, Place.NONE, 0, false, syncs));
  }

  /**
   * What asks for the outcome of the next entry that was applied before its acknowledgement was
   * lost, if there is one and room for it: it is about to be put.
   */
  synchronized Optional<Item> puttingLost() {
    Lost next = hasRoom() ? lost.poll() : null;
    if (next == null) {
      return Optional.empty();
    }
    add(next.item());
    return Optional.of(next.question());
  }

  @GuardedBy("this") private void add(InFlight item) {
    if (inFlight.isEmpty()) {
      progressNanos = nanoClock.getAsLong();
    }
    inFlight.add(item);
    bytes += item.bytes();
  }

  /** An entry cannot be fed. */
  public synchronized void malformed(Lines lines, Place place) {
    read += lines.count();
    malformed += Math.max(1, lines.count());
    passed(place);
  }

  /** Counts and reports an entry whose client is invalid. */
  synchronized void skipped(Skipped entry, Place place) {
    read += entry.lines().count();
    skipped += entry.lines().count();
    warnings.warn(entry.lines(), entry.reason() + "; skipped");
    passed(place);
  }

  /** An entry is none of the cluster's business. */
  synchronized void leftOut(LeftOut entry, Place place) {
    read += entry.lines().count();
    leftOut.merge(entry.kind(), (long) entry.lines().count(), Long::sum);
    passed(place);
  }

  @GuardedBy("this") private void passed(Place place) {
    if (place.behind().isEmpty()) {
      return;
    }
    if (inFlight.isEmpty()) {
      settled = new Settled(settled.sequence(), place.behind());
    } else {
      inFlight.add(inFlight.removeLast().settling(place));
    }
  }

  private synchronized void committed(long stream, Committed items) {
    if (stream != streams) {
      return;
    }
    Map<Long, ItemResult> results = new HashMap<>();
    items.results().forEach(result -> results.put(result.getSequence(), result));
    Map<Long, ItemWarning> ignored = new HashMap<>();
    items.warnings().forEach(warning -> ignored.put(warning.getSequence(), warning));
    Optional<FilePosition> position = settled.position();
    for (long sequence = items.firstSequence(); sequence <= items.throughSequence(); sequence++) {
      InFlight item = inFlight.remove();
      bytes -= item.bytes();
      waiting -= item.linesWaiting();
      if (item.place().behind().isPresent()) {
        position = item.place().behind();
      }
      ItemResult result = results.getOrDefault(sequence, ItemResult.getDefaultInstance());
      count(item, result);
      ItemWarning warning = ignored.get(sequence);
      if (warning != null && !item.isAgain() && result.getOutcome() != Outcome.REJECTED) {
        warned += item.lines().count();
        warnings.warn(item.lines(), warning.getMessage() + "; the lease is kept");
      }
    }
    settled = new Settled(items.throughSequence(), position);
    progressNanos = nanoClock.getAsLong();
    wake();
  }

  @GuardedBy("this") private void count(InFlight item, ItemResult result) {
    int lines = item.lines().count();
    if (item.isAgain()) {
      if (result.getOutcome() == Outcome.SEEN_BEFORE) {
        addLost(item);
        return;
      }
      if (result.getOutcome() != Outcome.REJECTED) {
        return; // it is counted as seen before, and was accepted then
      }
      seenBefore -= lines;
    }
    switch (result.getOutcome()) {
      case REJECTED -> countRejected(item, result);
      case SEEN_BEFORE -> {
        seenBefore += lines;
        addLost(item);
      }
      case STALE -> {
        // None named: the leases hold, and it is the client's CLT alone that was not newer.
        boolean isNoLease = item.update() == null || item.update().exchange().getLeasesCount() == 0;
        int old = isNoLease ? lines : Math.min(lines, result.getStaleLeasesCount());
        stale += old;
        accepted += lines - old;
      }
      case OUTCOME_UNSPECIFIED, UNRECOGNIZED -> accepted += lines;
    }
  }

  @GuardedBy("this") private void countRejected(InFlight item, ItemResult result) {
    Update update = item.update();
    if (update != null && ClientLimit.isExceeded(result)) {
      skipped += item.lines().count();
      warnings.warn(item.lines(), reason(result) + "; skipped");
      if (item.sync() == syncs && update.exchange().getLeasesCount() > 0) {
        Item marker = ClientLimit.marker(update.exchange());
        lost.add(
            new Lost(
                new InFlight(null, Place.NONE, marker.getSerializedSize(), false, syncs), marker));
      }
      return;
    }
    rejected += Math.max(1, item.lines().count()); // the sync's own items stand for no line
    rejectedFile = update == null ? rejectedFile : item.place().fileNumber();
    rejects.rejected(item.lines(), item.lease(), reason(result));
  }

  @GuardedBy("this") private void addLost(InFlight item) {
    if (item.update() != null && item.sync() == syncs) {
      OutcomeQuestion.of(EntryFeed.item(item.update()))
          .ifPresent(question -> lost.add(new Lost(item.again(), question)));
    }
  }

  private static String reason(ItemResult result) {
    RejectReason reason = result.getReason();
    return result.getMessage().isEmpty()
        ? reason.toString()
        : result.getMessage() + " [" + reason + "]";
  }

  /** Whether one more item may be put without the stream's blocking. */
  synchronized boolean hasRoom() {
    return inFlight.size() < ITEMS_MAX && bytes < BYTES_MAX;
  }

  /** Whether it is known of everything put what became of it. */
  synchronized boolean isIdle() {
    return inFlight.isEmpty() && lost.isEmpty();
  }

  /** Whether it is still to be known what became of an entry whose place is settled. */
  synchronized boolean isAwaitingOutcome() {
    return !lost.isEmpty() || inFlight.stream().anyMatch(InFlight::isAgain);
  }

  /** Whether something is not acknowledged. */
  synchronized boolean hasInFlight() {
    return !inFlight.isEmpty();
  }

  /** Waits for an acknowledgement, for so long at most. */
  synchronized void awaitProgress(long millis) throws InterruptedException {
    long before = turns;
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!inFlight.isEmpty() && turns == before) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        return;
      }
      wait(left);
    }
  }

  /** Wakes who waits. */
  synchronized void wake() {
    turns++;
    notifyAll();
  }

  /** For how long items have waited without any acknowledgement; 0 if none waits. */
  synchronized long waitingSeconds() {
    return inFlight.isEmpty()
        ? 0
        : TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong() - progressNanos);
  }

  /** How far everything is acknowledged. */
  synchronized Settled settled() {
    return settled;
  }

  /** The number of the file in which the entry stood that was rejected last; 0 if none was. */
  synchronized long rejectedFile() {
    return rejectedFile;
  }

  /** Whether every line could be fed, as far as it was read. */
  public synchronized boolean isClean() {
    return rejected + malformed == 0
        && !leftOut.containsKey(LeftOut.UNFINISHED)
        && !leftOut.containsKey(LeftOut.EMPTY);
  }

  /** How it stands now. */
  public synchronized Counts counts() {
    return new Counts(
        read, accepted, stale, rejected, malformed, skipped, warned, seenBefore, waiting, leftOut);
  }
}
