package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.base.Scheduler;
import bindery.feeder.AckListener.Committed;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a feeder's items on its current stream, and passes the outcome of each to its sender.
 *
 * <p>An item on which a resync depends can need a follow-up: a {@link LostAckProbe} if its
 * acknowledgement was lost, and an {@link OversizedClientMarker} if its client exceeds a limit. Its
 * outcome is then known only after {@link #sendFollowUps}.
 *
 * <p>Memory is bounded by the stream's window. Thread-safe. Receivers are called without a lock.
 */
public final class ItemTracker {
  /** With {@link #BYTES_MAX}, this leaves room for follow-ups in the default window. */
  public static final int ITEMS_MAX = 8_192;

  static final int BYTES_MAX = 2 << 20;
  private static final long POLL_MILLIS = 200;

  /** Receives the outcome of one item. Its methods must not block. */
  @FunctionalInterface
  public interface Receiver {
    Receiver NONE = outcome -> {};

    /** Called once, unless the item is lost. */
    void onOutcome(ItemOutcome outcome);

    /** Returns whether the outcome must be certain, at the cost of follow-ups. */
    default boolean needsFollowUps() {
      return false;
    }

    /**
     * Called at the first acknowledgement, in the order of the items. By then, the outcome has been
     * reported, or the tracker {@link ItemTracker#isAwaitingOutcome awaits} it.
     *
     * @param warning the part of the item that the node has ignored; empty if none
     */
    default void onAcknowledged(String warning) {}

    /** Called if the stream ends before the outcome is known. The item may be stored. */
    default void onLost() {}
  }

  /** Counts the acknowledged lease updates since the feeder's start. */
  record Totals(long accepted, long stale, long rejected) {}

  /**
   * An item or a follow-up whose acknowledgement is outstanding.
   *
   * @param original the sender's item
   * @param known what is known before this follow-up; null for the original itself
   * @param resync the number of {@link #dropFollowUps} calls before the original was sent
   */
  private record Pending(
      Item original, Item sent, Receiver receiver, @Nullable ItemOutcome known, long resync) {}

  /** An acknowledged item, whose outcome is null while it needs a follow-up. */
  private record Acknowledged(Pending item, String warning, @Nullable ItemOutcome outcome) {}

  private final Scheduler scheduler;
  private volatile Runnable progressListener = () -> {};

  @GuardedBy("this") private final Deque<Pending> inFlight = new ArrayDeque<>();

  @GuardedBy("this") private final Deque<Pending> followUps = new ArrayDeque<>();

  @GuardedBy("this") private @Nullable ItemStream stream;

  @GuardedBy("this") private long streamNumber;

  @GuardedBy("this") private long resyncNumber;

  @GuardedBy("this") private long bytes;

  @GuardedBy("this") private int openFollowUps; // queued, in flight, or with their receiver

  @GuardedBy("this") private int undelivered; // acknowledged, but not yet with their receiver

  @GuardedBy("this") private long ackedSequence;

  @GuardedBy("this") private long revision;

  @GuardedBy("this") private long progressNanos;

  @GuardedBy("this") private long wakeups;

  @GuardedBy("this") private long accepted;

  @GuardedBy("this") private long stale;

  @GuardedBy("this") private long rejected;

  public ItemTracker(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Sets a listener that is called after each acknowledgement, and by {@link #wake}. */
  public void onProgress(Runnable listener) {
    progressListener = listener;
  }

  /** Returns the listener for the next stream. It is ignored after {@link #detach}. */
  public synchronized AckListener newListener() {
    long ownNumber = streamNumber;
    return new AckListener() {
      @Override
      public void committed(Committed batch) {
        onCommitted(ownNumber, batch);
      }

      @Override
      public void failed() {
        wake();
      }
    };
  }

  /** Sends the items on this stream from now on. It must have the last {@link #newListener}. */
  public synchronized void attach(ItemStream opened) {
    stream = opened;
    ackedSequence = 0;
  }

  /** Stops using the stream, and reports the items without an outcome as lost. */
  public void detach() {
    List<Pending> lost = new ArrayList<>();
    synchronized (this) {
      lost.addAll(inFlight);
      lost.addAll(followUps);
      inFlight.clear();
      followUps.clear();
      stream = null;
      streamNumber++;
      bytes = 0;
      openFollowUps = 0;
      undelivered = 0;
    }
    lost.forEach(item -> item.receiver().onLost());
  }

  /** Queues an item whose outcome does not matter; see {@link #offer}. */
  public boolean trySend(Item item) {
    return offer(item, Receiver.NONE);
  }

  /**
   * Queues an item without waiting. Returns false if the window is full, or if no stream is usable.
   * The thread that runs the session learns of a failure from the stream itself.
   */
  public synchronized boolean offer(Item item, Receiver receiver) {
    return trySend(new Pending(item, item, receiver, null, resyncNumber));
  }

  /**
   * Queues an item, blocking while the window is full.
   *
   * @throws ApiException if the stream has failed permanently
   */
  synchronized void put(Item item, Receiver receiver) throws ApiException, InterruptedException {
    while (!send(new Pending(item, item, receiver, null, resyncNumber))) {
      scheduler.await(this, POLL_MILLIS);
    }
  }

  @GuardedBy("this") private boolean trySend(Pending item) {
    try {
      return stream != null && send(item);
    } catch (ApiException e) {
      return false;
    }
  }

  @GuardedBy("this") private boolean send(Pending item) throws ApiException {
    if (stream().offer(item.sent()).isEmpty()) {
      return false;
    }
    if (inFlight.isEmpty()) {
      progressNanos = scheduler.nanoTime();
    }
    inFlight.add(item);
    bytes += item.sent().getSerializedSize();
    return true;
  }

  /** Returns the attached stream, or throws {@link IllegalStateException}. */
  synchronized ItemStream stream() {
    if (stream == null) {
      throw new IllegalStateException("the feeder has no open stream");
    }
    return stream;
  }

  /**
   * Sends the follow-ups that fit in the window. Call it until the tracker {@link #isIdle} before a
   * resync ends.
   */
  public synchronized void sendFollowUps() {
    while (!followUps.isEmpty() && trySend(followUps.element())) {
      followUps.remove();
    }
  }

  /**
   * Gives up the follow-ups of all earlier items, when a full resync begins. They no longer matter,
   * and would keep leases that are gone.
   */
  void dropFollowUps() {
    List<Pending> dropped;
    synchronized (this) {
      resyncNumber++;
      dropped = List.copyOf(followUps);
      openFollowUps -= dropped.size();
      followUps.clear();
    }
    dropped.forEach(item -> item.receiver().onOutcome(Objects.requireNonNull(item.known())));
  }

  private void onCommitted(long number, Committed batch) {
    List<Acknowledged> items = acknowledge(number, batch);
    int endedFollowUps = 0;
    for (Acknowledged each : items) {
      if (each.outcome() != null) {
        each.item().receiver().onOutcome(each.outcome());
      }
      if (each.item().known() == null) {
        each.item().receiver().onAcknowledged(each.warning());
      } else {
        endedFollowUps++;
      }
    }
    synchronized (this) {
      // Only now, so that a thread that finds the tracker idle also finds the outcomes counted.
      if (number == streamNumber) {
        undelivered = 0;
        openFollowUps -= endedFollowUps;
      }
    }
    wake();
  }

  private synchronized List<Acknowledged> acknowledge(long number, Committed batch) {
    if (number != streamNumber) {
      return List.of();
    }
    Map<Long, ItemResult> results = new HashMap<>();
    batch.results().forEach(result -> results.put(result.getSequence(), result));
    Map<Long, String> warnings = new HashMap<>();
    batch.warnings().forEach(each -> warnings.put(each.getSequence(), each.getMessage()));

    List<Acknowledged> items = new ArrayList<>((int) batch.count());
    for (long sequence = batch.firstSequence(); sequence <= batch.throughSequence(); sequence++) {
      Pending item = inFlight.remove();
      bytes -= item.sent().getSerializedSize();
      ItemOutcome outcome = toOutcome(item, results.get(sequence));
      boolean isFinal = !queueFollowUp(item, outcome);
      if (isFinal && item.original().hasExchange()) {
        count(outcome);
      }
      String warning = outcome.isRejected() ? "" : warnings.getOrDefault(sequence, "");
      items.add(new Acknowledged(item, warning, isFinal ? outcome : null));
    }
    undelivered = items.size();
    ackedSequence = batch.throughSequence();
    revision = batch.revision();
    progressNanos = scheduler.nanoTime();
    return items;
  }

  // A node lists no result for an item that it has simply accepted.
  private static ItemOutcome toOutcome(Pending item, @Nullable ItemResult listed) {
    ItemOutcome known = item.known();
    if (known == null && listed == null) {
      return ItemOutcome.ACCEPTED;
    }
    ItemResult result = Objects.requireNonNullElse(listed, ItemResult.getDefaultInstance());
    if (known != null && known.isSkipped()) {
      // If the marker is rejected too, nothing keeps the client's stored leases.
      boolean isMarked = result.getOutcome() != Outcome.REJECTED;
      return new ItemOutcome(known.result(), known.isSeenBefore(), isMarked);
    }
    return new ItemOutcome(
        result,
        known != null || result.getOutcome() == Outcome.SEEN_BEFORE,
        OversizedClientMarker.isLimitExceeded(result));
  }

  @GuardedBy("this") private boolean queueFollowUp(Pending item, ItemOutcome outcome) {
    boolean isMarker = item.known() != null && item.known().isSkipped();
    if (isMarker || item.resync() != resyncNumber || !item.receiver().needsFollowUps()) {
      return false;
    }
    Item original = item.original();
    Optional<Item> followUp = Optional.empty();
    if (outcome.result().getOutcome() == Outcome.SEEN_BEFORE) {
      followUp = LostAckProbe.of(original);
    } else if (outcome.isSkipped() && original.getExchange().getLeasesCount() > 0) {
      followUp = Optional.of(OversizedClientMarker.marker(original.getExchange()));
    }
    if (followUp.isPresent()) {
      followUps.add(new Pending(original, followUp.get(), item.receiver(), outcome, item.resync()));
      openFollowUps++;
    }
    return followUp.isPresent();
  }

  @GuardedBy("this") private void count(ItemOutcome outcome) {
    if (outcome.isRejected()) {
      rejected++;
    } else if (outcome.isStale()) {
      stale++;
    } else {
      accepted++;
    }
  }

  /** Returns whether another item can be sent without blocking, with the default window. */
  public synchronized boolean hasCapacity() {
    return inFlight.size() < ITEMS_MAX && bytes < BYTES_MAX;
  }

  public synchronized boolean hasInFlight() {
    return !inFlight.isEmpty() || undelivered > 0;
  }

  /** Returns whether an item is acknowledged, but its outcome is not yet known. */
  public synchronized boolean isAwaitingOutcome() {
    return openFollowUps > 0;
  }

  /** Returns whether the outcome of every item is known. */
  public synchronized boolean isIdle() {
    return !hasInFlight() && !isAwaitingOutcome();
  }

  /** Waits for an acknowledgement or {@link #wake}. Returns at once if nothing is in flight. */
  public synchronized void awaitProgress(long millis) throws InterruptedException {
    long before = wakeups;
    long deadline = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (hasInFlight() && wakeups == before) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - scheduler.nanoTime());
      if (left <= 0) {
        return;
      }
      scheduler.await(this, left);
    }
  }

  /** Sends the follow-ups, and waits until the tracker is idle or the time has passed. */
  public void drain(Duration timeout) throws InterruptedException {
    long deadline = scheduler.nanoTime() + timeout.toNanos();
    while (sendAndCheckInFlight() && scheduler.nanoTime() - deadline < 0) {
      awaitProgress(POLL_MILLIS);
    }
  }

  // With nothing in flight, only a failed stream refuses a follow-up, so waiting would not help.
  private synchronized boolean sendAndCheckInFlight() {
    sendFollowUps();
    return hasInFlight();
  }

  /** Wakes the threads that wait for progress. */
  void wake() {
    synchronized (this) {
      wakeups++;
      scheduler.signalAll(this);
    }
    progressListener.run();
  }

  /** Returns how long items have waited without any acknowledgement; 0 if none is in flight. */
  public synchronized long waitingSeconds() {
    return inFlight.isEmpty()
        ? 0
        : TimeUnit.NANOSECONDS.toSeconds(scheduler.nanoTime() - progressNanos);
  }

  /** Returns the sequence of the stream's last acknowledged item; 0 if there is none. */
  public synchronized long ackedSequence() {
    return ackedSequence;
  }

  /** Returns the revision of the last acknowledgement. */
  public synchronized long revision() {
    return revision;
  }

  /** Returns {@link ItemStream#lagMillis}; 0 without a stream. */
  synchronized long lagMillis() {
    return stream == null ? 0 : stream.lagMillis();
  }

  synchronized Totals totals() {
    return new Totals(accepted, stale, rejected);
  }
}
