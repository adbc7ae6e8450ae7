package bindery.query.active;

import bindery.base.BackgroundRunner;
import bindery.model.Duid;
import bindery.query.AnswerFactory;
import bindery.query.AnswerPlan;
import bindery.query.QueryPlanner;
import bindery.query.QueryScope;
import bindery.query.RequestedOptions;
import bindery.store.ChangeSource;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.row.AnswerClocks;
import bindery.wire.ActiveQuery;
import bindery.wire.ReplyEncoder;
import bindery.wire.StatusCode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the answers to active leasequeries (RFC 7653) and notifies them of store changes and
 * lease expiries.
 *
 * <p>It subscribes to the store only while an answer is open, so otherwise it adds no cost to
 * applying entries. Thread-safe.
 */
public final class ActiveAnswerService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveAnswerService.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final AnswerFactory answers;
  private final Supplier<StoreView> views;
  private final ChangeSource changes;
  private final Set<Integer> sensitiveOptions;
  private final Consumer<StoreException> onStoreFailure;
  private final LongSupplier nanoClock;
  private final QueryPlanner planner = new QueryPlanner();
  private final SubscriptionIndex index = new SubscriptionIndex();
  private final LeaseExpiryTracker expiryTracker = new LeaseExpiryTracker();
  private final AtomicInteger totalPending = new AtomicInteger();
  private final BackgroundRunner runner = new BackgroundRunner("active-leasequery-looks");

  // Null while no answer is open.
  @GuardedBy("this") private @Nullable ChangeDispatcher dispatcher;

  // The check starts with the first answer, and does nothing while no answer is open.
  @GuardedBy("this") private boolean isCheckStarted;

  @GuardedBy("this") private int openAnswers;

  private final Object checkLock = new Object();
  private long lastClusterTimeMillis;
  private long lastAdvanceNanos;
  private volatile AnswerClocks sentClocks = AnswerClocks.NONE;

  /**
   * Creates the service.
   *
   * @param views pins a store snapshot, which the receiver closes
   * @param sensitiveOptions option codes that are never returned (S-53)
   * @param onStoreFailure called when the store has failed
   * @param nanoClock a monotonic clock
   */
  public ActiveAnswerService(
      AnswerFactory answers,
      Supplier<StoreView> views,
      ChangeSource changes,
      Set<Integer> sensitiveOptions,
      Consumer<StoreException> onStoreFailure,
      LongSupplier nanoClock) {
    this.answers = answers;
    this.views = views;
    this.changes = changes;
    this.sensitiveOptions = Set.copyOf(sensitiveOptions);
    this.onStoreFailure = onStoreFailure;
    this.nanoClock = nanoClock;
  }

  /**
   * Starts an answer, which the caller must close. Blocks on the store.
   *
   * @param wake called on any thread when there is something to send; must not block
   */
  public ActiveAnswer start(ActiveQuery query, QueryScope scope, Runnable wake) {
    ChangeDispatcher activeDispatcher = acquireDispatcher();
    ActiveAnswer answer =
        new ActiveAnswer(
            this, activeDispatcher, new PendingBindings(totalPending), query, scope, wake);
    boolean hasStarted = false;
    try {
      answer.start();
      hasStarted = true;
      return answer;
    } finally {
      if (!hasStarted) {
        answer.close();
      }
    }
  }

  private synchronized ChangeDispatcher acquireDispatcher() {
    ChangeDispatcher running = dispatcher;
    if (running == null) {
      running = new ChangeDispatcher(index, expiryTracker);
      changes.addListener(running);
      // after subscribing, so that no later entry is missed
      try (StoreView view = views.get()) {
        expiryTracker.start(view);
        sentClocks = view.clocks();
        running.start(view.clusterTimeMillis());
      } catch (RuntimeException e) {
        changes.removeListener(running);
        throw e;
      }
      lastAdvanceNanos = nanoClock.getAsLong();
      dispatcher = running;
      if (!isCheckStarted) {
        runner.repeat("active-query-check", CHECK_INTERVAL, CHECK_INTERVAL, this::runPeriodicCheck);
        isCheckStarted = true;
      }
    }
    openAnswers++;
    return running;
  }

  /** Reports expired leases, and ends all answers if cluster time has stalled. Runs each second. */
  public void runPeriodicCheck() {
    synchronized (checkLock) {
      checkExpiriesAndClock();
    }
  }

  @GuardedBy("checkLock") private void checkExpiriesAndClock() {
    ChangeDispatcher running;
    synchronized (this) {
      running = dispatcher;
    }
    if (running == null || index.size() == 0) {
      return;
    }
    try (StoreView view = views.get()) {
      if (view.clocks().hasSteppedSince(sentClocks)) {
        index.all().forEach(ActiveAnswer::onClockStep);
        expiryTracker.start(view);
      }
      sentClocks = view.clocks();
      expiryTracker.reportExpired(view, change -> running.dispatch(change, view.revision()));
      index.all().forEach(answer -> answer.checkRelayLinks(view));
      long now = nanoClock.getAsLong();
      if (view.clusterTimeMillis() != lastClusterTimeMillis) {
        lastClusterTimeMillis = view.clusterTimeMillis();
        lastAdvanceNanos = now;
      } else if (now - lastAdvanceNanos > ChangeSource.STALL_TIMEOUT.toNanos()) {
        index.all().forEach(answer -> answer.terminate(ChangeSource.STALL_REASON));
      }
    } catch (StoreException e) {
      LOG.error(
          "event=store_fault cannot read the store to find expired leases; terminating all active leasequeries; check the disk",
          e);
      index.all().forEach(answer -> answer.terminate("the server cannot read its store"));
      onStoreFailure.accept(e);
    } catch (RuntimeException e) {
      LOG.error(
          "event=run_outs_untold cannot find expired leases for active leasequeries;"
              + " retrying in 1 s; report a bug",
          e);
      expiryTracker.reset();
    }
  }

  void onAnswerClosed(ActiveAnswer answer) {
    index.remove(answer);
    synchronized (this) {
      openAnswers--;
      if (openAnswers == 0) {
        stopDispatcher();
      }
    }
  }

  private synchronized void stopDispatcher() {
    if (dispatcher != null) {
      changes.removeListener(dispatcher);
      dispatcher.close();
      dispatcher = null;
      expiryTracker.reset();
    }
  }

  StoreView view() {
    return views.get();
  }

  void reportStoreFailure(StoreException cause) {
    onStoreFailure.accept(cause);
  }

  ReplyEncoder newEncoder(Duid requestor, int transactionId, OptionalLong base) {
    return answers.newEncoder(requestor, transactionId, base);
  }

  RequestedOptions requestedOptions(ActiveQuery query, QueryScope scope) {
    return RequestedOptions.of(
        scope.withAlwaysSent(query.requestedOptions()), scope.allHiddenOptions(sensitiveOptions));
  }

  AnswerPlan plan(ActiveQuery query, QueryScope scope, StoreView view) {
    return planner.plan(query, scope, view);
  }

  static AnswerPlan.Refuse linksChangedRefusal() {
    return AnswerPlan.Refuse.with(
        StatusCode.QUERY_TERMINATED, "the link configuration has changed; query again");
  }

  @Override
  public void close() {
    runner.close();
    stopDispatcher();
  }
}
