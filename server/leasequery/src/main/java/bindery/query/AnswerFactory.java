package bindery.query;

import bindery.base.FutureFailure;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.store.ChangeSource;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.ReplyEncoder;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits leasequeries through the read gate and creates the {@link Answer} to each from a pinned
 * store snapshot. Thread-safe; methods that block on the store say so.
 */
public final class AnswerFactory {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerFactory.class);

  private final ReadGate gate;
  private final Supplier<StoreView> views;
  private final LongSupplier nanoClock;
  private final Set<Integer> sensitiveOptions;
  private final Consumer<StoreException> onStoreFailure;
  private final QueryPlanner planner = new QueryPlanner();
  private final RehomingWaiter rehomingWaiter;
  private final WithheldAnswerCounter withheld;
  private volatile @Nullable Duid serverId;

  /**
   * Creates the factory.
   *
   * @param views pins a store snapshot, which the receiver closes
   * @param readExecutor runs the store reads that precede an answer
   * @param nanoClock the monotonic clock of the read points
   * @param rehomingTimeout how long a query waits for the re-homing of its link
   * @param sensitiveOptions option codes that are never returned (S-53)
   * @param onStoreFailure called on a scan thread when the store has failed
   */
  public AnswerFactory(
      ReadGate gate,
      Supplier<StoreView> views,
      Executor readExecutor,
      LongSupplier nanoClock,
      Duration rehomingTimeout,
      Set<Integer> sensitiveOptions,
      Consumer<StoreException> onStoreFailure) {
    this.gate = gate;
    this.views = views;
    this.nanoClock = nanoClock;
    rehomingWaiter = new RehomingWaiter(views, readExecutor, nanoClock, rehomingTimeout);
    withheld = new WithheldAnswerCounter();
    this.sensitiveOptions = Set.copyOf(sensitiveOptions);
    this.onStoreFailure = onStoreFailure;
  }

  public WithheldAnswerCounter withheld() {
    return withheld;
  }

  public long staleReads() {
    return gate.staleReads();
  }

  /** Returns the cluster's DUID (T-18), if this node has loaded it. Never blocks. */
  public Optional<Duid> serverId() {
    return Optional.ofNullable(serverId);
  }

  /** Loads the cluster's DUID, which never changes, from the store. Blocks on the store. */
  public Optional<Duid> loadServerId() {
    Duid known = serverId;
    if (known != null) {
      return Optional.of(known);
    }
    try (StoreView view = views.get()) {
      serverId = view.clusterDuid().orElse(null);
    }
    return serverId();
  }

  /**
   * Takes queries that have already arrived through the read gate together ({@link ReadGate#pass}).
   * Each then waits up to the timeout for any re-homing of its link, without delaying the others.
   * Never blocks.
   */
  public <T> void admit(
      List<T> batch, Function<T, LeaseQuery> queryOf, AdmissionListener<T> listener) {
    admit(batch, new SharedBarrier(), queryOf, listener);
  }

  /** Admits queries that arrived before {@code barrier} was created. Never blocks. */
  public <T> void admit(
      List<T> batch,
      SharedBarrier barrier,
      Function<T, LeaseQuery> queryOf,
      AdmissionListener<T> listener) {
    // Only queries for base-time have to wait for a barrier that writes to the log.
    List<T> timed = new ArrayList<>();
    List<T> untimed = new ArrayList<>();
    for (T item : batch) {
      (queryOf.apply(item).baseTimeRequested() ? timed : untimed).add(item);
    }
    passGate(untimed, false, barrier, queryOf, listener);
    passGate(timed, true, barrier, queryOf, listener);
  }

  private <T> void passGate(
      List<T> batch,
      boolean isTimed,
      SharedBarrier barrier,
      Function<T, LeaseQuery> queryOf,
      AdmissionListener<T> listener) {
    if (batch.isEmpty()) {
      return;
    }
    gate.pass(isTimed, batch.size(), barrier)
        .whenComplete(
            (point, failure) -> {
              if (failure != null) {
                listener.onRefused(batch, reason(failure));
                return;
              }
              rehomingWaiter.await(
                  batch,
                  queryOf.andThen(LeaseQuery::linkAddress),
                  ready -> listener.onAdmitted(ready, point),
                  (failed, cause) -> listener.onRefused(failed, reason(cause)));
            });
  }

  private static String reason(Throwable failure) {
    return String.valueOf(FutureFailure.cause(failure).getMessage());
  }

  /** Admits an active query in the same way. Never blocks. */
  public CompletionStage<ReadPoint> admit(ActiveQuery query) {
    return gate.pass(true).thenCompose(point -> rehomingWaiter.await(linkAddress(query), point));
  }

  public static Ipv6Address linkAddress(ActiveQuery query) {
    return query.filter().map(LeaseQuery::linkAddress).orElse(Ipv6Address.UNSPECIFIED);
  }

  public void refresh(Duration age) {
    gate.refresh(age);
  }

  /**
   * Starts the answer to an admitted query. Pins a snapshot until the caller closes the answer.
   * Blocks on the store.
   */
  public Answer start(LeaseQuery query, QueryScope scope, ReadPoint point) {
    try {
      return startOrThrow(views, query, scope, point);
    } catch (RuntimeException e) {
      return failed(query, e, onStoreFailure);
    }
  }

  /** Starts an answer on a view from the given supplier, and passes each failure to the caller. */
  Answer startOrThrow(
      Supplier<StoreView> source, LeaseQuery query, QueryScope scope, ReadPoint point) {
    return open(
        source,
        query,
        scope,
        point,
        (view, clock) -> planner.plan(query, scope, view, silentSince(view, clock)),
        onStoreFailure);
  }

  /**
   * Starts an answer with all bindings for the JIT warm-up. Pins a snapshot until the caller closes
   * the answer. Blocks on the store. A store failure is only logged, because real queries may never
   * hit it.
   *
   * @throws IllegalStateException if the cluster's DUID is not loaded yet
   */
  public Answer startWarmup() {
    Duid duid =
        serverId()
            .orElseThrow(() -> new IllegalStateException("the cluster's DUID is not loaded yet"));
    // Answers have relay data by default. The compiler would discard code that never wrote any.
    LeaseQuery query =
        LeaseQuery.of(0, duid, new QueryKey.ByClientId(duid))
            .requesting(List.of(OptionCode.LQ_RELAY_DATA));
    AnswerPlan plan =
        new AnswerPlan.Scan(
            new BindingSelector.All(List.of()), true, Optional.empty(), OptionalLong.empty());
    ReadPoint point = new ReadPoint(0, 0, nanoClock.getAsLong());
    Consumer<StoreException> ignore = failure -> {};
    try {
      return open(views, query, QueryScope.ALL, point, (view, clock) -> plan, ignore);
    } catch (RuntimeException e) {
      return failed(query, e, ignore);
    }
  }

  private Answer open(
      Supplier<StoreView> source,
      LeaseQuery query,
      QueryScope scope,
      ReadPoint point,
      BiFunction<StoreView, LifetimeClock, AnswerPlan> planFunction,
      Consumer<StoreException> onFailure) {
    StoreView view = null;
    BindingCursor cursor = null;
    boolean isOwnedByAnswer = false;
    try {
      view = source.get();
      LifetimeClock clock =
          new LifetimeClock(query.baseTimeRequested(), view.clusterTimeMillis(), point, nanoClock);
      clock.setReadTimeOf(view);
      AnswerPlan plan = planFunction.apply(view, clock);
      if (plan instanceof AnswerPlan.Scan scan) {
        cursor = view.scan(scan.selector(), scan.isBulk(), clock.now());
      }
      Answer started = newAnswer(query, scope, plan, clock, view, cursor, onFailure);
      isOwnedByAnswer = true;
      return started;
    } finally {
      if (!isOwnedByAnswer) {
        Answer.release(cursor, view);
      }
    }
  }

  private Answer failed(
      LeaseQuery query, RuntimeException cause, Consumer<StoreException> onFailure) {
    if (cause instanceof StoreException failure) {
      LOG.error(
          "event=store_fault cannot read the store; refusing a leasequery; check the disk", cause);
      onFailure.accept(failure);
      return terminated(query, "the server cannot read its store");
    }
    LOG.error(
        "event=answer_fault cannot start the answer to a leasequery; the requestor gets an error status; report a bug",
        cause);
    return terminated(query, "internal server error");
  }

  /**
   * Returns since when updates may be missing: since a source went silent, or since cluster time
   * stalled, as it does on a node that serves reads without a quorum.
   */
  private static OptionalLong silentSince(StoreView view, LifetimeClock clock) {
    OptionalLong source = view.silentSince();
    long clusterTime = view.clusterTime().second();
    if (clock.now() - clusterTime <= ChangeSource.STALL_TIMEOUT.toSeconds()) {
      return source;
    }
    return OptionalLong.of(
        source.isPresent() ? Math.min(source.getAsLong(), clusterTime) : clusterTime);
  }

  private Answer newAnswer(
      LeaseQuery query,
      QueryScope scope,
      AnswerPlan plan,
      LifetimeClock clock,
      StoreView view,
      @Nullable BindingCursor cursor,
      Consumer<StoreException> onFailure) {
    OptionalLong baseTime =
        query.baseTimeRequested() ? OptionalLong.of(clock.baseTime()) : OptionalLong.empty();
    return new Answer(
        newEncoder(query.requestor(), query.transactionId(), baseTime),
        RequestedOptions.of(query.requestedOptions(), scope.allHiddenOptions(sensitiveOptions)),
        TimeWindow.of(query.startTime(), query.endTime()),
        plan,
        clock,
        view,
        cursor,
        onFailure,
        withheld);
  }

  /** Returns QueryTerminated for a query that cannot run now (V-26). Blocks on the store. */
  public Answer terminated(LeaseQuery query, String reason) {
    OptionalLong baseTime = baseTime(query.baseTimeRequested());
    return refusal(
        newEncoder(query.requestor(), query.transactionId(), baseTime),
        AnswerPlan.Refuse.with(StatusCode.QUERY_TERMINATED, reason));
  }

  /** Returns the answer to a refused message. Blocks on the store if base-time is requested. */
  public Answer refused(Incoming.Refused refused) {
    OptionalLong baseTime = baseTime(refused.baseTimeRequested());
    return refusal(
        newEncoder(refused.requestor(), refused.transactionId(), baseTime),
        new AnswerPlan.Refuse(refused.status(), refused.closes(), Optional.empty()));
  }

  private OptionalLong baseTime(boolean isRequested) {
    if (!isRequested) {
      return OptionalLong.empty();
    }
    try (StoreView view = views.get()) {
      ReadPoint local = new ReadPoint(view.revision(), view.clusterTimeMillis(), 0);
      return OptionalLong.of(
          new LifetimeClock(true, view.clusterTimeMillis(), local, nanoClock).baseTime());
    } catch (StoreException e) {
      LOG.error(
          "event=store_fault cannot read the store; sending an error reply without base-time; check the disk",
          e);
      onStoreFailure.accept(e);
      return OptionalLong.empty();
    } catch (RuntimeException e) {
      LOG.error(
          "event=answer_fault internal error; sending an error reply without base-time;"
              + " report a bug",
          e);
      return OptionalLong.empty();
    }
  }

  private Answer refusal(ReplyEncoder encoder, AnswerPlan.Refuse plan) {
    return new Answer(
        encoder,
        RequestedOptions.NONE,
        TimeWindow.of(OptionalLong.empty(), OptionalLong.empty()),
        plan,
        new LifetimeClock(true, 0, new ReadPoint(0, 0, 0), nanoClock),
        null,
        null,
        onStoreFailure,
        withheld);
  }

  public ReplyEncoder newEncoder(Duid requestor, int transactionId, OptionalLong baseTime) {
    Duid known = serverId;
    if (known == null) {
      throw new IllegalStateException("a query arrived before the cluster's DUID was loaded");
    }
    return new ReplyEncoder(known, requestor, transactionId, baseTime);
  }
}
