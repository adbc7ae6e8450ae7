package bindery.leasequery.admission;

import bindery.leasequery.stats.LeasequeryStats;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Limits the concurrent queries of each requestor address over all its connections, by handing out
 * permits. Thread-safe.
 *
 * <p>Memory is bounded by the number of connections: each has at most one query waiting here, and
 * reads no more meanwhile (S-82).
 */
public final class RequestorQueryLimiter {
  private final LeasequeryStats stats;

  @GuardedBy("this") private final Map<InetAddress, RequestorState> states = new HashMap<>();

  public interface Waiter {
    /** Called on any thread when this connection has been granted a permit. */
    void onPermitGranted();
  }

  private static final class RequestorState {
    int inFlight;
    final Set<Waiter> waiting = new LinkedHashSet<>();
  }

  public RequestorQueryLimiter(LeasequeryStats stats) {
    this.stats = stats;
  }

  /**
   * Takes a permit and returns true if one is free and no connection is waiting. Otherwise queues
   * the connection, which is later granted a permit and must return it with {@link #release}.
   */
  synchronized boolean acquireOrEnqueue(InetAddress requestor, int limit, Waiter connection) {
    RequestorState state = states.computeIfAbsent(requestor, address -> new RequestorState());
    if (state.inFlight >= limit || !state.waiting.isEmpty()) {
      if (state.waiting.add(connection)) {
        stats.deferredQueries.incrementAndGet();
      }
      return false;
    }
    state.inFlight++;
    return true;
  }

  public synchronized void forceAcquire(InetAddress requestor) {
    states.computeIfAbsent(requestor, address -> new RequestorState()).inFlight++;
  }

  /** Returns a permit. Free permits go to the connections that have waited longest. */
  public void release(InetAddress requestor, int limit) {
    List<Waiter> granted;
    synchronized (this) {
      RequestorState state = states.get(requestor);
      if (state == null || state.inFlight == 0) {
        throw new IllegalStateException("a query permit was released that was never acquired");
      }
      state.inFlight--;
      granted = grantPermits(state, limit);
      removeIfUnused(requestor, state);
    }
    granted.forEach(Waiter::onPermitGranted);
  }

  /** Grants the permits that changed limits have made available. */
  void limitsChanged(ToIntFunction<InetAddress> limitOf) {
    List<Waiter> granted = new ArrayList<>();
    synchronized (this) {
      states.forEach(
          (requestor, state) -> granted.addAll(grantPermits(state, limitOf.applyAsInt(requestor))));
    }
    granted.forEach(Waiter::onPermitGranted);
  }

  private List<Waiter> grantPermits(RequestorState state, int limit) {
    if (state.waiting.isEmpty()) {
      return List.of();
    }
    int available = Math.max(0, limit - state.inFlight);
    List<Waiter> granted = state.waiting.stream().limit(available).toList();
    granted.forEach(connection -> dequeue(state, connection));
    state.inFlight += granted.size();
    return granted;
  }

  public synchronized void cancelWait(InetAddress requestor, Waiter connection) {
    RequestorState state = states.get(requestor);
    if (state != null) {
      dequeue(state, connection);
      removeIfUnused(requestor, state);
    }
  }

  private void dequeue(RequestorState state, Waiter connection) {
    if (state.waiting.remove(connection)) {
      stats.deferredQueries.decrementAndGet();
    }
  }

  @GuardedBy("this") private void removeIfUnused(InetAddress requestor, RequestorState state) {
    if (state.inFlight == 0 && state.waiting.isEmpty()) {
      states.remove(requestor);
    }
  }
}
