package bindery.query;

import bindery.model.Ipv6Address;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Delays a query that names a link until every job that may move bindings to that link has
 * finished, because until then some bindings are on the wrong link. Other queries find each lease
 * exactly once at any time, and do not wait.
 *
 * <p>Thread-safe; waiting blocks no thread.
 */
final class RehomingWaiter {
  private static final long POLL_INTERVAL_MILLIS = 50;

  private final Supplier<StoreView> views;
  private final Executor readExecutor;
  // The delay thread only submits the next check, and sees whether it is rejected.
  private final Executor delayedExecutor =
      CompletableFuture.delayedExecutor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
  private final LongSupplier nanoClock;
  private final Duration timeout;

  /**
   * Creates the waiter.
   *
   * @param views pins a store snapshot, which the waiter closes
   * @param readExecutor runs store reads, which must not block the thread that completes a barrier
   * @param nanoClock a monotonic clock
   * @param timeout after this time the query proceeds anyway, and the planner refuses it
   */
  RehomingWaiter(
      Supplier<StoreView> views, Executor readExecutor, LongSupplier nanoClock, Duration timeout) {
    this.views = views;
    this.readExecutor = readExecutor;
    this.nanoClock = nanoClock;
    this.timeout = timeout;
  }

  /**
   * Completes with the value once no link that contains the address is being re-homed. Fails if any
   * check cannot be run.
   */
  <T> CompletionStage<T> await(Ipv6Address linkAddress, T value) {
    CompletableFuture<T> result = new CompletableFuture<>();
    await(
        List.of(linkAddress),
        address -> address,
        ready -> result.complete(value),
        (failed, cause) -> result.completeExceptionally(cause));
    return result;
  }

  /** Passes each query to one of the callbacks, together with those that end their wait with it. */
  <T> void await(
      List<T> queries,
      Function<T, Ipv6Address> linkAddressOf,
      Consumer<List<T>> onReady,
      BiConsumer<List<T>, Throwable> onFailure) {
    if (queries.stream().map(linkAddressOf).allMatch(Ipv6Address::isUnspecified)) {
      onReady.accept(queries);
    } else {
      submitCheck(queries, new Wait<>(linkAddressOf, onReady, onFailure, nanoClock.getAsLong()));
    }
  }

  private record Wait<T>(
      Function<T, Ipv6Address> linkAddressOf,
      Consumer<List<T>> onReady,
      BiConsumer<List<T>, Throwable> onFailure,
      long startNanos) {}

  private <T> void submitCheck(List<T> queries, Wait<T> wait) {
    try {
      readExecutor.execute(() -> check(queries, wait));
    } catch (RejectedExecutionException e) {
      wait.onFailure().accept(queries, e);
    }
  }

  private <T> void check(List<T> queries, Wait<T> wait) {
    boolean isOverdue = nanoClock.getAsLong() - wait.startNanos() >= timeout.toNanos();
    List<T> ready = new ArrayList<>();
    List<T> delayed = new ArrayList<>();
    try {
      for (T query : queries) {
        Ipv6Address address = wait.linkAddressOf().apply(query);
        boolean isReady = isOverdue || address.isUnspecified() || !isLinkRehoming(address);
        (isReady ? ready : delayed).add(query);
      }
    } catch (RuntimeException e) {
      wait.onFailure().accept(queries, e);
      return;
    }
    if (!delayed.isEmpty()) {
      delayedExecutor.execute(() -> submitCheck(delayed, wait));
    }
    if (!ready.isEmpty()) {
      wait.onReady().accept(ready);
    }
  }

  private boolean isLinkRehoming(Ipv6Address linkAddress) {
    try (StoreView view = views.get()) {
      return view.isRehoming(linkAddress);
    } catch (StoreException e) {
      return false; // the answer hits the same error and reports it
    }
  }
}
