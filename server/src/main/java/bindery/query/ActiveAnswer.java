package bindery.query;

import bindery.model.LeaseKey;
import bindery.store.BindingChange;
import bindery.store.StoreException;
import bindery.store.StoreView;
import bindery.wire.ActiveQuery;
import bindery.wire.ReplyEncoder;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answer to one ACTIVELEASEQUERY: LEASEQUERY-REPLY at once, then LEASEQUERY-DATA for each
 * binding that changes, until it is ended (RFC 7653 9.3).
 *
 * <p>What changes is pending until a page is filled, and is told as the rows have it then.
 * Base-time is a promise: all that changed up to then is told. A requestor may go on from it at any
 * node.
 *
 * <p>{@link #fill}, what tells how it stands, and {@link #close} are for one thread at a time,
 * which sees what the one before did; everything else is for any.
 */
public final class ActiveAnswer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveAnswer.class);

  // Looks into the rows that one turn takes at most.
  private static final int LOOK_UPS_MAX = 16;

  private enum Phase {
    TO_REPLY,
    TELLING,
    ENDED
  }

  private final ActiveAnswers answers;
  private final ChangeDispatcher changes;
  private final ActiveQuery query;
  private final QueryScope scope;
  private final Runnable wake;
  private final ClientDataWriter clients;
  private final PendingBindings pending;
  private final CatchUp catchUp = new CatchUp();
  private final BaseTime baseTime = new BaseTime();

  private Plan plan = ActiveAnswers.linksChanged(); // until it is planned
  private Subscription subscription = Subscription.ALL;
  private long linksChanged;
  private Phase phase = Phase.TO_REPLY;
  private Status status = Status.SUCCESS;
  private @Nullable ChangeReport report;
  private @Nullable ChangedBinding current;
  private @Nullable ChangedBinding previous;
  private long reportReachedMillis;
  private long bindings;
  private long revision = -1;

  // The page that is being filled.
  private @Nullable ReplyEncoder frames; // of that base-time
  private OptionalLong framesBase = OptionalLong.empty();
  private int replied; // octets of its reply on it
  private int filled;

  private volatile @Nullable String endReason;
  private volatile boolean isAliveDue;
  private boolean isClosed;

  ActiveAnswer(
      ActiveAnswers answers,
      ChangeDispatcher changes,
      PendingBindings pending,
      ActiveQuery query,
      QueryScope scope,
      Runnable wake) {
    this.answers = answers;
    this.changes = changes;
    this.pending = pending;
    this.query = query;
    this.scope = scope;
    this.wake = wake;
    clients = new ClientDataWriter(answers.options(query, scope));
  }

  /** Decides what it is about, and has it told of changes from then on. Blocks on the store. */
  void begin() {
    OptionalLong startTime = query.startTime();
    try (StoreView view = answers.view()) {
      plan = answers.plan(query, scope, view);
      linksChanged = view.linksChanged();
      revision = view.revision();
    }
    if (plan instanceof Plan.Scan scan) {
      subscription = new Subscription(scan.selector(), Answers.linkAddress(query), scope.links());
      long reached = changes.add(this, subscription.trigger());
      baseTime.begin(reached);
      if (startTime.isPresent()) {
        baseTime.owes(reached);
        catchUp.begin(answers.view(), subscription, startTime.getAsLong());
      }
    }
  }

  // Told by other threads.

  void changed(BindingChange change, long atRevision, long untilMillis) {
    Optional<Set<LeaseKey>> lost = subscription.mayHaveLost(change);
    if (lost.isPresent()) {
      pending.add(change.key(), atRevision, lost.get(), change.cltt(), untilMillis);
      wake.run();
    }
  }

  void overrun(long untilMillis) {
    pending.overrun(untilMillis);
    wake.run();
  }

  /** Has it end with QueryTerminated. */
  public void terminate(String reason) {
    endReason = reason;
    wake.run();
  }

  /** Has it send a sign of life if there is nothing to tell. */
  public void keepAlive() {
    isAliveDue = true;
    wake.run();
  }

  // Filling.

  /**
   * Fills a page with the next whole messages.
   *
   * @param page at least {@link Answer#PAGE_BYTES_MIN} octets
   * @return octets filled; 0 if there is nothing to tell now
   */
  public int fill(byte[] page) {
    replied = 0;
    filled = 0;
    try {
      String reason = endReason;
      // An error before the first message belongs in the REPLY (RFC 7653 9.3).
      if (phase == Phase.TO_REPLY && (reason == null || isRefused())) {
        reply(page);
      }
      if (phase != Phase.ENDED) {
        if (reason != null) {
          end(page, new Status(StatusCode.QUERY_TERMINATED, reason));
        } else {
          tellChanges(page);
        }
      }
    } catch (StoreException e) {
      LOG.error("event=store_fault an active answer ends", e);
      end(page, new Status(StatusCode.QUERY_TERMINATED, "the store failed"));
      answers.failed(e);
    } catch (RuntimeException e) {
      LOG.error("event=answer_fault an active answer ends", e);
      end(page, new Status(StatusCode.QUERY_TERMINATED, "the server failed"));
    }
    return filled;
  }

  /** What writes messages of that base-time, or of none if the requestor asked for none. */
  private ReplyEncoder frames(long baseMillis, boolean isTimed) {
    OptionalLong base =
        isTimed || query.baseTimeRequested()
            ? OptionalLong.of(ChangedBinding.second(baseMillis))
            : OptionalLong.empty();
    if (frames == null || !base.equals(framesBase)) {
      frames = answers.frames(query.requestor(), query.transactionId(), base);
      framesBase = base;
    }
    return frames;
  }

  private void reply(byte[] page) {
    phase = Phase.TELLING;
    Status missing = catchUp.notice();
    if (plan instanceof Plan.Refuse refuse) {
      status = refuse.status();
      phase = Phase.ENDED;
      filled = frames(baseTime.millis(), false).writeRefusal(page, filled, status);
    } else if (missing != null) { // the stream goes on all the same
      filled = frames(baseTime.millis(), true).writeRefusal(page, filled, missing);
      catchUp.noticed();
    } else {
      filled = frames(baseTime.millis(), false).writeNothingFound(page, filled);
    }
    replied = filled;
  }

  private void end(byte[] page, Status reason) {
    boolean hasReplied = phase != Phase.TO_REPLY;
    phase = Phase.ENDED;
    status = reason;
    if (page.length - filled < ReplyEncoder.STATUS_FRAME_SIZE_MAX) {
      filled = replied; // what is on the page is told again from its base-time on
    }
    ReplyEncoder timed = frames(baseTime.millis(), true);
    filled =
        hasReplied
            ? timed.writeFailedDone(page, filled, reason)
            : timed.writeRefusal(page, filled, reason);
  }

  private void tellChanges(byte[] page) {
    StoreView view = answers.view();
    try {
      if (view.linksChanged() != linksChanged && !isStillPlanned(view)) {
        end(page, ActiveAnswers.linksChanged().status());
        return;
      }
      int lookUps = 0;
      while (lookUps < LOOK_UPS_MAX) {
        if (!tellNotice(page)) {
          return;
        }
        if (!isReporting()) {
          long reached = changes.reachedMillis();
          PendingBindings.Item item = pending.poll();
          if (item == null) {
            lookUps++;
            if (!lookUp()) {
              allTold(page, reached);
              return;
            }
            continue;
          }
          catchUp.told();
          baseTime.owes(item.untilMillis());
          report = new ChangeReport(item, subscription);
          reportReachedMillis = reached;
        }
        ChangeReport running = report;
        if (current == null && running != null) {
          if (running.revision() > view.revision()) {
            view.close();
            view = answers.view();
          }
          current = running.next(view, previous, reportReachedMillis);
          report = running.isDone() ? null : running;
        }
        revision = view.revision();
        if (current != null && !tell(page, current)) {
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

  private boolean isStillPlanned(StoreView view) {
    linksChanged = view.linksChanged();
    return answers.plan(query, scope, view) instanceof Plan.Scan scan
        && scan.selector().equals(subscription.selector());
  }

  private void allTold(byte[] page, long reached) {
    baseTime.settled(reached);
    if (isAliveDue && filled == 0) {
      filled = frames(baseTime.millis(), false).writeNotice(page, filled, Status.SUCCESS);
    }
    isAliveDue = false;
  }

  /** Looks in the rows for what is to be told; false if there is nothing more. */
  private boolean lookUp() {
    OptionalLong forgotten = pending.takeOverrun();
    if (forgotten.isEmpty()) {
      return catchUp.next(pending);
    }
    long since = baseTime.since(forgotten.getAsLong());
    baseTime.owes(since);
    long first = ChangedBinding.second(since);
    if (catchUp.isRunning()) {
      first = Math.min(first, query.startTime().orElse(first));
    }
    catchUp.restart(answers.view(), subscription, first);
    return true;
  }

  /** Says how catching up stands, once all that it found is told; false if there is no room. */
  private boolean tellNotice(byte[] page) {
    Status notice = isReporting() ? null : catchUp.notice();
    if (notice == null) {
      return true;
    }
    if (page.length - filled < ReplyEncoder.STATUS_FRAME_SIZE_MAX) {
      return false;
    }
    filled = frames(baseTime.millis(), true).writeNotice(page, filled, notice);
    catchUp.noticed();
    return true;
  }

  /** Writes a binding, in one message or several; false if the page has no room for the next. */
  private boolean tell(byte[] page, ChangedBinding told) {
    long size = told.sizeMax(clients) + ReplyEncoder.HEAD_SIZE_MAX;
    int most = (int) Math.min(Answer.PAGE_BYTES_MIN, size);
    while (!told.isDone()) {
      if (page.length - filled < most) {
        return false;
      }
      // The last of all that is to be told may promise all that was reached before it was taken.
      boolean isLast = size <= most && report == null && pending.isEmpty() && catchUp.isOver();
      write(page, told, catchUp.isRunning() || isLast ? told.reachedMillis() : baseTime.millis());
    }
    previous = told;
    current = null;
    bindings++;
    return true;
  }

  private void write(byte[] page, ChangedBinding told, long baseMillis) {
    long now = told.now();
    long from = query.baseTimeRequested() ? Math.min(ChangedBinding.second(baseMillis), now) : now;
    ReplyEncoder based = frames(baseMillis, false);
    int begin = based.beginData(page, filled);
    int end = told.write(clients, page, begin, filled + Answer.PAGE_BYTES_MIN, from);
    based.end(page, filled, end);
    filled = end;
  }

  // How it stands.

  /** Whether the next page is to be asked for at once. */
  public boolean hasMore() {
    return phase == Phase.TO_REPLY
        || (phase == Phase.TELLING
            && (isReporting() || endReason != null || !catchUp.isOver() || !pending.isEmpty()));
  }

  /** Whether the last message is told; the connection is to be closed then. */
  public boolean hasEnded() {
    return phase == Phase.ENDED;
  }

  /** Whether it was refused before it began. */
  public boolean isRefused() {
    return plan instanceof Plan.Refuse;
  }

  /** What it ended with; Success until it has. */
  public Status status() {
    return status;
  }

  /** Bindings told so far, each as often as it was. */
  public long bindings() {
    return bindings;
  }

  /** The revision of which it told last. */
  public long revision() {
    return revision;
  }

  /** Tells of nothing more. Not while a page is being filled. A second call does nothing. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      answers.ended(this);
      pending.close();
      catchUp.close();
    }
  }
}
