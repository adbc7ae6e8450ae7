package bindery.query.active;

import bindery.model.LeaseKey;
import bindery.query.Answer;
import bindery.query.AnswerFactory;
import bindery.query.AnswerPlan;
import bindery.query.ClientDataWriter;
import bindery.query.QueryScope;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.row.BindingChange;
import bindery.wire.ActiveQuery;
import bindery.wire.ReplyEncoder;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Produces the messages that answer one ACTIVELEASEQUERY: an immediate LEASEQUERY-REPLY, then a
 * LEASEQUERY-DATA for each binding that changes, until terminated (RFC 7653 9.3).
 *
 * <p>A changed binding stays pending until a page is filled, and is sent in the state that the
 * store has then. Base-time guarantees that all changes up to that time were sent, so a requestor
 * can resume from it on any node.
 *
 * <p>The answer moves through these {@linkplain Phase phases}:
 *
 * <pre>
 * from             event                                                     to
 * REPLY_PENDING    start() finds that the query must be refused              REFUSAL_PENDING
 * REFUSAL_PENDING  fill() writes the REPLY                                   REFUSED
 * REPLY_PENDING    fill() writes the REPLY                                   STREAMING
 * REPLY_PENDING    fill() finds a request to terminate, or fails             TERMINATED
 * STREAMING        the same, or the links have changed the query's plan      TERMINATED
 * </pre>
 *
 * <p>Closing is not a phase, because the outcome is read afterwards.
 *
 * <p>{@link #fill}, the state accessors and {@link #close} must be called by one thread at a time,
 * with a happens-before edge between them. All other methods are thread-safe.
 */
public final class ActiveAnswer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveAnswer.class);

  // Bounds the catch-up scan steps in one fill.
  private static final int SCAN_STEPS_MAX = 16;

  private enum Phase {
    REPLY_PENDING,
    REFUSAL_PENDING,
    STREAMING,
    REFUSED,
    TERMINATED
  }

  /**
   * Asks the answer to end with QueryTerminated.
   *
   * @param isDataMissing whether DataMissing comes first
   */
  private record Termination(String reason, boolean isDataMissing) {}

  private final ActiveAnswerService service;
  private final ChangeDispatcher dispatcher;
  private final ActiveQuery query;
  private final QueryScope scope;
  private final Runnable wake;
  private final ClientDataWriter clientDataWriter;
  private final PendingBindings pending;
  private final SubscriberCatchUp catchUp = new SubscriberCatchUp();
  private final BaseTimeTracker baseTime = new BaseTimeTracker();

  private Subscription subscription = Subscription.ALL;
  private long linksChanged;
  private Phase phase = Phase.REPLY_PENDING;
  private Status status = Status.SUCCESS; // set from REFUSAL_PENDING or TERMINATED on
  private @Nullable ChangeReport report;
  private @Nullable ChangedBinding current;
  private @Nullable ChangedBinding previous;
  private long reportReachedMillis;
  private long bindings;
  private long revision = -1;

  // State of the page being filled.
  private @Nullable ReplyEncoder encoder; // the encoder's base-time
  private OptionalLong encoderBaseTime = OptionalLong.empty();
  private int replyBytes; // size of the REPLY on this page
  private int filledBytes;

  // Other threads set or read these, in any phase.
  private final AtomicReference<@Nullable Termination> termination = new AtomicReference<>();
  private volatile boolean isHeartbeatDue;
  private volatile List<Integer> relayLinks = List.of();

  private boolean isClosed;

  ActiveAnswer(
      ActiveAnswerService service,
      ChangeDispatcher dispatcher,
      PendingBindings pending,
      ActiveQuery query,
      QueryScope scope,
      Runnable wake) {
    this.service = service;
    this.dispatcher = dispatcher;
    this.pending = pending;
    this.query = query;
    this.scope = scope;
    this.wake = wake;
    clientDataWriter = new ClientDataWriter(service.requestedOptions(query, scope));
  }

  /** Plans the query and subscribes to changes. Blocks on the store. */
  void start() {
    OptionalLong startTime = query.startTime();
    AnswerPlan plan;
    try (StoreView view = service.view()) {
      plan = service.plan(query, scope, view);
      relayLinks = relayLinks(view);
      linksChanged = view.linksChanged();
      revision = view.revision();
    }
    if (plan instanceof AnswerPlan.Refuse refuse) {
      status = refuse.status();
      phase = Phase.REFUSAL_PENDING;
    } else if (plan instanceof AnswerPlan.Scan scan) {
      subscription =
          new Subscription(scan.selector(), AnswerFactory.linkAddress(query), scope.links());
      long reached = dispatcher.add(this, subscription.trigger());
      baseTime.start(reached);
      if (startTime.isPresent()) {
        baseTime.markPending(reached);
        catchUp.start(service.view(), subscription, startTime.getAsLong());
      }
    }
  }

  // Called by other threads.

  void onChange(BindingChange change, long atRevision, long untilMillis) {
    Optional<Set<LeaseKey>> lost = subscription.mayHaveLost(change);
    if (lost.isPresent()) {
      pending.add(change.key(), atRevision, lost.get(), change.cltt(), untilMillis);
      wake.run();
    }
  }

  /** Wakes the answer if its relay has got a client on a link to which it does not subscribe. */
  void checkRelayLinks(StoreView view) {
    if (!relayLinks.equals(relayLinks(view))) {
      wake.run();
    }
  }

  void onOverrun(long untilMillis) {
    pending.overrun(untilMillis);
    wake.run();
  }

  /** Requests that the answer end with QueryTerminated. */
  public void terminate(String reason) {
    termination.updateAndGet(
        earlier -> new Termination(reason, earlier != null && earlier.isDataMissing()));
    wake.run();
  }

  /**
   * Requests that the answer end with DataMissing and QueryTerminated. Lifetimes have changed
   * without a change of any binding, so a catch-up would not correct them.
   */
  void onClockStep() {
    termination.set(new Termination("a clock has been set; query again", true));
    wake.run();
  }

  /** Requests a heartbeat message if there is nothing else to send. */
  public void keepAlive() {
    isHeartbeatDue = true;
    wake.run();
  }

  /**
   * Fills a page with the next complete messages.
   *
   * @param page at least {@link Answer#PAGE_BYTES_MIN} bytes
   * @return the bytes written; 0 if there is nothing to send now
   */
  public int fill(byte[] page) {
    replyBytes = 0;
    filledBytes = 0;
    try {
      Termination requested = termination.get();
      if (phase == Phase.REFUSAL_PENDING) {
        phase = Phase.REFUSED;
        filledBytes = encoderFor(baseTime.millis(), false).writeRefusal(page, 0, status);
      } else if (!hasEnded() && requested != null) {
        writeTermination(page, requested);
      } else if (!hasEnded()) {
        if (phase == Phase.REPLY_PENDING) {
          writeReply(page);
        }
        writeChanges(page);
      }
    } catch (StoreException e) {
      LOG.error(
          "event=store_fault cannot read the store; terminating an active leasequery; check the disk",
          e);
      end(page, new Status(StatusCode.QUERY_TERMINATED, "the server cannot read its store"));
      service.reportStoreFailure(e);
    } catch (RuntimeException e) {
      LOG.error(
          "event=answer_fault internal error; terminating an active leasequery; report a bug", e);
      end(page, new Status(StatusCode.QUERY_TERMINATED, "internal server error"));
    }
    return filledBytes;
  }

  /** Returns an encoder for that base-time, which it omits unless it is required or requested. */
  private ReplyEncoder encoderFor(long baseMillis, boolean isBaseTimeRequired) {
    OptionalLong base =
        isBaseTimeRequired || query.baseTimeRequested()
            ? OptionalLong.of(ChangedBinding.toDhcpSeconds(baseMillis))
            : OptionalLong.empty();
    if (encoder == null || !base.equals(encoderBaseTime)) {
      encoder = service.newEncoder(query.requestor(), query.transactionId(), base);
      encoderBaseTime = base;
    }
    return encoder;
  }

  private void writeReply(byte[] page) {
    phase = Phase.STREAMING;
    Status catchUpStatus = catchUp.statusToSend();
    if (catchUpStatus != null) { // the stream continues despite the status
      filledBytes =
          encoderFor(baseTime.millis(), true).writeRefusal(page, filledBytes, catchUpStatus);
      catchUp.onStatusSent();
    } else {
      filledBytes = encoderFor(baseTime.millis(), false).writeNothingFound(page, filledBytes);
    }
    replyBytes = filledBytes;
  }

  private void writeTermination(byte[] page, Termination requested) {
    if (requested.isDataMissing() && phase == Phase.STREAMING) {
      Status missing = new Status(StatusCode.DATA_MISSING, requested.reason());
      filledBytes = encoderFor(baseTime.millis(), true).writeNotice(page, filledBytes, missing);
    }
    end(page, new Status(StatusCode.QUERY_TERMINATED, requested.reason()));
  }

  private void end(byte[] page, Status reason) {
    // An error before the first message belongs in the REPLY (RFC 7653 9.3).
    boolean hasReplied = phase != Phase.REPLY_PENDING;
    phase = Phase.TERMINATED;
    status = reason;
    if (page.length - filledBytes < ReplyEncoder.STATUS_FRAME_SIZE_MAX) {
      // drop the page's data; the requestor gets it again when it resumes from base-time
      filledBytes = replyBytes;
    }
    ReplyEncoder timedEncoder = encoderFor(baseTime.millis(), true);
    filledBytes =
        hasReplied
            ? timedEncoder.writeFailedDone(page, filledBytes, reason)
            : timedEncoder.writeRefusal(page, filledBytes, reason);
  }

  private void writeChanges(byte[] page) {
    StoreView view = service.view();
    try {
      if ((view.linksChanged() != linksChanged || !relayLinks.equals(relayLinks(view)))
          && !isPlanUnchanged(view)) {
        end(page, ActiveAnswerService.linksChangedRefusal().status());
        return;
      }
      int scanSteps = 0;
      while (scanSteps < SCAN_STEPS_MAX) {
        if (!writeCatchUpStatus(page)) {
          return;
        }
        if (!isReporting()) {
          long reached = dispatcher.reachedMillis();
          PendingBindings.Item item = pending.poll();
          if (item == null) {
            scanSteps++;
            if (!scanForChanges()) {
              onAllSent(page, reached);
              return;
            }
            continue;
          }
          catchUp.onBindingSent();
          baseTime.markPending(item.untilMillis());
          report = new ChangeReport(item, subscription);
          reportReachedMillis = reached;
        }
        ChangeReport running = report;
        if (current == null && running != null) {
          if (running.revision() > view.revision()) {
            view.close();
            view = service.view();
          }
          current = running.next(view, previous, reportReachedMillis);
          report = running.isDone() ? null : running;
        }
        revision = view.revision();
        if (current != null && !writeBinding(page, current)) {
          return;
        }
      }
    } finally {
      view.close();
    }
  }

  private boolean isReporting() {
    return current != null || report != null;
  }

  private List<Integer> relayLinks(StoreView view) {
    return view.relayLinks(AnswerFactory.linkAddress(query));
  }

  private boolean isPlanUnchanged(StoreView view) {
    relayLinks = relayLinks(view);
    linksChanged = view.linksChanged();
    return service.plan(query, scope, view) instanceof AnswerPlan.Scan scan
        && scan.selector().equals(subscription.selector());
  }

  private void onAllSent(byte[] page, long reached) {
    baseTime.markAllSent(reached);
    if (isHeartbeatDue && filledBytes == 0) {
      filledBytes =
          encoderFor(baseTime.millis(), false).writeNotice(page, filledBytes, Status.SUCCESS);
    }
    isHeartbeatDue = false;
  }

  /** Advances or restarts the scan for missed changes; returns false if none is needed. */
  private boolean scanForChanges() {
    OptionalLong overrunMillis = pending.takeOverrun();
    if (overrunMillis.isEmpty()) {
      return catchUp.next(pending);
    }
    long since = baseTime.rescanStart(overrunMillis.getAsLong());
    baseTime.markPending(since);
    long first = ChangedBinding.toDhcpSeconds(since);
    if (catchUp.isRunning()) {
      first = Math.min(first, query.startTime().orElse(first));
    }
    catchUp.restart(service.view(), subscription, first);
    return true;
  }

  /**
   * Writes the catch-up status once all bindings found are sent; returns false if the page is full.
   */
  private boolean writeCatchUpStatus(byte[] page) {
    Status catchUpStatus = isReporting() ? null : catchUp.statusToSend();
    if (catchUpStatus == null) {
      return true;
    }
    if (page.length - filledBytes < ReplyEncoder.STATUS_FRAME_SIZE_MAX) {
      return false;
    }
    filledBytes = encoderFor(baseTime.millis(), true).writeNotice(page, filledBytes, catchUpStatus);
    catchUp.onStatusSent();
    return true;
  }

  /** Writes a binding in one or more messages; returns false if the page is full. */
  private boolean writeBinding(byte[] page, ChangedBinding binding) {
    long size = binding.sizeMax(clientDataWriter) + ReplyEncoder.HEAD_SIZE_MAX;
    int maxFrameSize = (int) Math.min(Answer.PAGE_BYTES_MIN, size);
    while (!binding.isDone()) {
      if (page.length - filledBytes < maxFrameSize) {
        return false;
      }
      // Only the last pending message may advance base-time to the time reached before it was
      // dequeued.
      boolean isLast =
          size <= maxFrameSize && report == null && pending.isEmpty() && catchUp.isFinished();
      writeMessage(
          page,
          binding,
          catchUp.isRunning() || isLast ? binding.reachedMillis() : baseTime.millis());
    }
    previous = binding;
    current = null;
    bindings++;
    return true;
  }

  private void writeMessage(byte[] page, ChangedBinding binding, long baseMillis) {
    long now = binding.now();
    long from =
        query.baseTimeRequested() ? Math.min(ChangedBinding.toDhcpSeconds(baseMillis), now) : now;
    ReplyEncoder baseEncoder = encoderFor(baseMillis, false);
    int start = baseEncoder.beginData(page, filledBytes);
    int end =
        binding.writeMessage(
            clientDataWriter, page, start, filledBytes + Answer.PAGE_BYTES_MIN, from);
    baseEncoder.end(page, filledBytes, end);
    filledBytes = end;
  }

  /** Returns true if the caller should fill another page immediately. */
  public boolean hasMore() {
    return switch (phase) {
      case REPLY_PENDING, REFUSAL_PENDING -> true;
      case STREAMING ->
          isReporting() || termination.get() != null || !catchUp.isFinished() || !pending.isEmpty();
      case REFUSED, TERMINATED -> false;
    };
  }

  /** Returns true once the last message is written; the connection must then be closed. */
  public boolean hasEnded() {
    return phase == Phase.REFUSED || phase == Phase.TERMINATED;
  }

  public boolean isRefused() {
    return phase == Phase.REFUSAL_PENDING || phase == Phase.REFUSED;
  }

  /** Returns the final status; Success until the query is refused or terminated. */
  public Status status() {
    return status;
  }

  /** Returns the bindings written so far, counting repeats. */
  public long bindings() {
    return bindings;
  }

  public long revision() {
    return revision;
  }

  /** Unsubscribes. Must not be called while a page is being filled. Idempotent. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      service.onAnswerClosed(this);
      pending.close();
      catchUp.close();
    }
  }
}
