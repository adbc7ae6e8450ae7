package bindery.simulator.judge;

import bindery.simulator.kea.Lease;
import bindery.simulator.world.Ledger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Holds the ledger of a day, and records which Replies and Releases a feeder could read. */
public final class Promises {
  private final Ledger<Promise> ledger = new Ledger<>();

  // For each of Kea's rows, what to record once a feeder can read it.
  private final Map<Lease, List<Runnable>> unread = new HashMap<>();

  public Ledger<Promise> ledger() {
    return ledger;
  }

  /** Notes that no feeder could read a Reply yet. */
  public void recordReply(Promise promise) {
    whenReadable(promise.row, () -> promise.isReadable = true);
  }

  /** Notes that no feeder could read the row of a Release yet. Call it before the grants end. */
  public void recordRelease(Lease row, int now) {
    for (Promise promise : of(row.prefix())) {
      if (promise.row.client() == row.client() && promise.validUntil() > now) {
        promise.isEndReadable = false;
        whenReadable(row, () -> promise.isEndReadable = true);
      }
    }
  }

  private void whenReadable(Lease row, Runnable record) {
    unread.computeIfAbsent(row, unused -> new ArrayList<>()).add(record);
  }

  /** Records that a running feeder has had the chance to send this row to the cluster. */
  public void markReadable(Lease row) {
    Objects.requireNonNullElse(unread.remove(row), List.<Runnable>of()).forEach(Runnable::run);
  }

  List<Promise> of(int prefix) {
    return ledger.at(Promise.keyOf(prefix));
  }

  /** Returns whether a feeder could read this Reply, or a renewal, with a lifetime up to a time. */
  boolean isReadableAt(Promise promise, int time) {
    return of(promise.prefix()).stream()
        .anyMatch(
            it ->
                it.isSameUse(promise) && it.isReadable && it.from() <= time && time < it.expiry());
  }
}
