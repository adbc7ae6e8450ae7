package bindery.kea.ha;

import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects updates of one lease that may have arrived out of order, and queues the lease for a
 * recheck with Kea. Kea's timestamps have a resolution of one second, and an end carries the
 * timestamp of the grant that it ends. Two cases are suspect:
 *
 * <ul>
 *   <li>Two updates with the same CLT arrive on different connections.
 *   <li>A grant arrives after an end with the same CLT, or after a grant with the same CLT through
 *       another relay or port, on any connection and however late. Kea hands a new update to a
 *       connection that has just become idle, bypassing its queue, which may be tens of seconds
 *       long.
 * </ul>
 *
 * A lease that is updated during its recheck is rechecked again. Thread-safe.
 */
final class ReorderDetector {
  private static final long WINDOW_SECONDS = 10;

  private final TrackingLimits limits;
  private final LongSupplier nanoClock;
  private final GapTracker gaps;

  @GuardedBy("this") private final Map<Key, LastUpdate> recent =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, LastUpdate> eldest) {
          return size() > limits.updated();
        }
      };

  @GuardedBy("this") private final Map<Key, Exchange> due = new LinkedHashMap<>();

  @GuardedBy("this") private final Set<Key> inProgress = new HashSet<>();

  @GuardedBy("this") private final Set<Key> unresolved = new HashSet<>();

  ReorderDetector(TrackingLimits limits, LongSupplier nanoClock, GapTracker gaps) {
    this.limits = limits;
    this.nanoClock = nanoClock;
    this.gaps = gaps;
  }

  private record Key(ByteString address, int prefixLength) {}

  /**
   * The newest update of a lease.
   *
   * @param relayHash a hash of its relay path
   * @param isAmbiguous whether an end, or two different relay paths, arrived with this CLT
   */
  private record LastUpdate(
      long cltt, long connectionId, long receivedNanos, int relayHash, boolean isAmbiguous) {}

  synchronized void recordUpdate(Exchange exchange, long connectionId) {
    long now = nanoClock.getAsLong();
    int relayHash = exchange.getRelaysList().hashCode();
    for (LeaseUpdate lease : exchange.getLeasesList()) {
      Key key = new Key(lease.getAddress(), lease.getPrefixLength());
      boolean isEnd = lease.getOperation() == Operation.END;
      LastUpdate previous = recent.remove(key); // reinserted as the newest entry
      if (previous != null && previous.cltt() > exchange.getCltt()) {
        recent.put(key, previous); // an older update changes nothing
        continue;
      }
      LastUpdate sameCltt =
          previous != null && previous.cltt() == exchange.getCltt() ? previous : null;
      boolean isAmbiguous =
          sameCltt != null && (sameCltt.isAmbiguous() || sameCltt.relayHash() != relayHash);
      recent.put(
          key,
          new LastUpdate(exchange.getCltt(), connectionId, now, relayHash, isEnd || isAmbiguous));
      boolean mayBeReordered =
          inProgress.contains(key)
              || unresolved.contains(key)
              || (isAmbiguous && !isEnd)
              || (sameCltt != null
                  && sameCltt.connectionId() != connectionId
                  && now - sameCltt.receivedNanos() < TimeUnit.SECONDS.toNanos(WINDOW_SECONDS));
      if (mayBeReordered && due.size() >= limits.rechecks()) {
        gaps.open(
            "too many leases are waiting for a recheck with Kea after being updated twice within"
                + " one second");
      } else if (mayBeReordered) {
        due.put(key, exchange.toBuilder().clearLeases().addLeases(lease).build());
      }
    }
  }

  /** Removes and returns the leases due for a recheck, each with its latest update. */
  synchronized List<Exchange> takeDue() {
    List<Exchange> taken = new ArrayList<>(due.values());
    inProgress.addAll(due.keySet());
    due.clear();
    return taken;
  }

  /** Queues the lease for another recheck, unless a newer update is already queued. */
  synchronized void requeue(Exchange update) {
    LeaseUpdate lease = update.getLeases(0);
    due.putIfAbsent(new Key(lease.getAddress(), lease.getPrefixLength()), update);
  }

  /** Records that the recheck failed, so that the next reconciliation resolves the lease. */
  synchronized void markUnresolved(Exchange update) {
    LeaseUpdate lease = update.getLeases(0);
    if (unresolved.size() < limits.rechecks()) {
      unresolved.add(new Key(lease.getAddress(), lease.getPrefixLength()));
    }
  }

  /**
   * Returns whether the lease's recheck failed. A reconciliation must then send it as an update,
   * because a copy cannot override an end with the same CLT.
   */
  synchronized boolean isUnresolved(Exchange found) {
    LeaseUpdate lease = found.getLeases(0);
    return unresolved.contains(new Key(lease.getAddress(), lease.getPrefixLength()));
  }

  synchronized void onReconciled() {
    unresolved.clear();
  }

  synchronized void onRechecksDone() {
    inProgress.clear();
  }
}
