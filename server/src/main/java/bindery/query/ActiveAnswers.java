package bindery.query;

import bindery.model.DaemonThreads;
import bindery.model.Duid;
import bindery.store.ChangeSource;
import bindery.store.StoreException;
import bindery.store.StoreView;
import bindery.wire.ActiveQuery;
import bindery.wire.ReplyEncoder;
import bindery.wire.StatusCode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The maker of answers that do not end (RFC 7653): each is told of every change that concerns it,
 * and tells its requestor what the rows say then.
 *
 * <p>While there is none, applying entries costs nothing for it. Any thread.
 */
public final class ActiveAnswers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveAnswers.class);

  private static final long LOOK_EVERY_MILLIS = 1_000;

  private final Answers answers;
  private final Supplier<StoreView> views;
  private final ChangeSource changes;
  private final Set<Integer> sensitiveOptions;
  private final Consumer<StoreException> onStoreFault;
  private final LongSupplier nanos;
  private final QueryPlanner planner = new QueryPlanner();
  private final InterestIndex index = new InterestIndex();
  private final RunOuts runOuts = new RunOuts();
  private final AtomicInteger pending = new AtomicInteger();
  private final ScheduledExecutorService looks =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("active-leasequery-looks"));

  // Null while nobody follows.
  @GuardedBy("this") private @Nullable ChangeDispatcher dispatcher;

  @GuardedBy("this") private @Nullable ScheduledFuture<?> looking;

  @GuardedBy("this") private int open;

  private final Object lookLock = new Object();
  private long seenMillis;
  private long seenNanos;

  /**
   * The active answers of one node.
   *
   * @param answers knows the cluster's DUID
   * @param views pins a snapshot of the store; whoever gets it closes it
   * @param changes tells of each applied entry
   * @param sensitiveOptions option codes that are never told (S-53)
   * @param onStoreFault told when the store cannot be trusted any more
   * @param nanos the monotonic clock
   */
  public ActiveAnswers(
      Answers answers,
      Supplier<StoreView> views,
      ChangeSource changes,
      Set<Integer> sensitiveOptions,
      Consumer<StoreException> onStoreFault,
      LongSupplier nanos) {
    this.answers = answers;
    this.views = views;
    this.changes = changes;
    this.sensitiveOptions = Set.copyOf(sensitiveOptions);
    this.onStoreFault = onStoreFault;
    this.nanos = nanos;
  }

  /**
   * Begins an answer. Blocks on the store.
   *
   * @param scope what the requestor may be told
   * @param wake called by any thread when there is something to tell; must not wait
   * @return closed by the caller
   */
  public ActiveAnswer begin(ActiveQuery query, QueryScope scope, Runnable wake) {
    ChangeDispatcher following = follow();
    ActiveAnswer answer =
        new ActiveAnswer(this, following, new PendingBindings(pending), query, scope, wake);
    boolean hasBegun = false;
    try {
      answer.begin();
      hasBegun = true;
      return answer;
    } finally {
      if (!hasBegun) {
        answer.close();
      }
    }
  }

  private synchronized ChangeDispatcher follow() {
    ChangeDispatcher running = dispatcher;
    if (running == null) {
      running = new ChangeDispatcher(index, runOuts);
      changes.follow(running);
      try (StoreView view = views.get()) { // behind that: every entry after it is told
        runOuts.begin(view);
        running.start(view.clusterTimeMillis());
      } catch (RuntimeException e) {
        changes.unfollow(running);
        throw e;
      }
      seenNanos = nanos.getAsLong();
      dispatcher = running;
      looking =
          looks.scheduleWithFixedDelay(
              this::look, LOOK_EVERY_MILLIS, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }
    open++;
    return running;
  }

  /** Reports expired leases, and ends all answers if cluster time has stalled. Runs each second. */
  void look() {
    synchronized (lookLock) {
      lookOnce();
    }
  }

  @GuardedBy("lookLock") private void lookOnce() {
    ChangeDispatcher running;
    synchronized (this) {
      running = dispatcher;
    }
    if (running == null || index.size() == 0) {
      return;
    }
    try (StoreView view = views.get()) {
      runOuts.look(view, change -> running.tell(change, view.revision()));
      long now = nanos.getAsLong();
      if (view.clusterTimeMillis() != seenMillis) {
        seenMillis = view.clusterTimeMillis();
        seenNanos = now;
      } else if (now - seenNanos > ChangeSource.STANDSTILL_MAX.toNanos()) {
        index.all().forEach(answer -> answer.terminate(ChangeSource.STANDSTILL_REASON));
      }
    } catch (StoreException e) {
      LOG.error("event=store_fault active answers end", e);
      onStoreFault.accept(e);
    } catch (RuntimeException e) {
      LOG.error("event=run_outs_untold looked up again", e);
      runOuts.forget();
    }
  }

  void ended(ActiveAnswer answer) {
    index.remove(answer);
    synchronized (this) {
      open--;
      if (open == 0) {
        unfollow();
      }
    }
  }

  private synchronized void unfollow() {
    if (dispatcher != null) {
      changes.unfollow(dispatcher);
      dispatcher.close();
      dispatcher = null;
      runOuts.forget();
    }
    if (looking != null) {
      looking.cancel(false);
      looking = null;
    }
  }

  StoreView view() {
    return views.get();
  }

  void failed(StoreException cause) {
    onStoreFault.accept(cause);
  }

  ReplyEncoder frames(Duid requestor, int transactionId, OptionalLong base) {
    return answers.frames(requestor, transactionId, base);
  }

  RequestedOptions options(ActiveQuery query, QueryScope scope) {
    return RequestedOptions.of(query.requestedOptions(), scope.hiding(sensitiveOptions));
  }

  Plan plan(ActiveQuery query, QueryScope scope, StoreView view) {
    return planner.plan(query, scope, view);
  }

  static Plan.Refuse linksChanged() {
    return Plan.Refuse.with(StatusCode.QUERY_TERMINATED, "links were changed; ask again");
  }

  @Override
  public void close() {
    looks.shutdownNow();
    unfollow();
  }
}
