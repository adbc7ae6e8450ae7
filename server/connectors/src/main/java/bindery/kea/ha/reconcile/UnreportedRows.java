package bindery.kea.ha.reconcile;

import bindery.kea.lease.KeaLease;
import bindery.model.LeaseKey;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.LongSupplier;

/**
 * Holds the new rows of Kea's lease file for which this feeder has got no update, until they are
 * due for a comparison with the cluster. Each lease has one entry. A later row replaces it and
 * waits again, unless it is a renewal.
 *
 * <p>Beyond {@value #ROWS_MAX} rows, it drops the new ones. That is normal on a standby in a storm,
 * when the updates to the partner's feeder can be late too. So the remaining rows are only a
 * sample, and wait much longer. Thread-safe.
 */
public final class UnreportedRows {
  static final int ROWS_MAX = 1_000;

  /** Kea writes a row before it sends the update, which then normally takes milliseconds. */
  static final Duration DELAY = Duration.ofSeconds(3);

  static final Duration SAMPLE_DELAY = Duration.ofMinutes(1);

  // Far more than arrive between two reads. Beyond that, rows only get a needless comparison.
  private static final int UPDATES_MAX = 20_000;

  /**
   * Describes a row that is due.
   *
   * @param isSample whether other rows were dropped while it waited
   */
  record Row(KeaLease lease, long readNanos, boolean isSample) {}

  private record Update(LeaseKey key, long cltt, boolean isGrant) {
    // A lease keeps its CLT when it ends.
    boolean covers(KeaLease row) {
      return cltt > row.cltt() || (cltt == row.cltt() && isGrant == row.isHeld());
    }
  }

  private record Waiting(KeaLease lease, long readNanos) {}

  private final LongSupplier nanoClock;

  // Separate from the rows, so that Kea's requests never wait for the file.
  private final BlockingQueue<Update> arrived = new ArrayBlockingQueue<>(UPDATES_MAX);

  @GuardedBy("this") private final Map<LeaseKey, Update> updates = new HashMap<>();

  @GuardedBy("this") private final Map<LeaseKey, Waiting> rows = new LinkedHashMap<>();

  @GuardedBy("this") private long droppedNanos;

  public UnreportedRows(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    droppedNanos = nanoClock.getAsLong() - 1;
  }

  /** Notes one of Kea's updates. Does not block. */
  public void onUpdate(Exchange update) {
    for (LeaseUpdate lease : update.getLeasesList()) {
      LeaseKey key =
          ConflictQueue.keyOf(lease.getKind(), lease.getAddress(), lease.getPrefixLength());
      boolean isGrant = lease.getOperation() == LeaseUpdate.Operation.PUT;
      var unused = arrived.offer(new Update(key, update.getCltt(), isGrant));
    }
  }

  /**
   * Applies the updates that have arrived since the last call, and returns their number. Call it
   * before each read of the file. Their rows are then waiting, or among the next that are added.
   */
  synchronized int applyUpdates() {
    List<Update> batch = new ArrayList<>();
    arrived.drainTo(batch);
    updates.clear();
    for (Update update : batch) {
      updates.put(update.key(), update);
      rows.computeIfPresent(update.key(), (key, row) -> update.covers(row.lease()) ? null : row);
    }
    return batch.size();
  }

  synchronized void add(KeaLease row) {
    if (row.state() == KeaLease.STATE_EXPIRED) {
      return; // the cluster expires leases itself
    }
    Update update = updates.get(row.key());
    boolean isReported = update != null && update.covers(row);
    Waiting earlier = rows.get(row.key());
    if (!isReported && earlier != null && renews(row, earlier.lease())) {
      return; // otherwise a client that asks every second would never be due
    }
    rows.remove(row.key());
    if (isReported) {
      return;
    }
    if (rows.size() < ROWS_MAX) {
      rows.put(row.key(), new Waiting(row, nanoClock.getAsLong()));
    } else {
      onDropped();
    }
  }

  private static boolean renews(KeaLease row, KeaLease earlier) {
    return row.isHeld() && earlier.isHeld() && row.duid().equals(earlier.duid());
  }

  /** Notes that rows were left out. */
  synchronized void onDropped() {
    droppedNanos = nanoClock.getAsLong();
  }

  synchronized boolean hasDue() {
    return !rows.isEmpty() && isDue(rows.values().iterator().next());
  }

  /** Removes and returns at most {@code limit} rows that are due, oldest first. */
  synchronized List<Row> takeDue(long limit) {
    List<Row> due = new ArrayList<>();
    while (due.size() < limit && hasDue()) {
      Waiting row = rows.values().iterator().next();
      rows.remove(row.lease().key());
      due.add(new Row(row.lease(), row.readNanos(), isSample(row)));
    }
    return due;
  }

  @GuardedBy("this") private boolean isDue(Waiting row) {
    return nanoClock.getAsLong() - row.readNanos()
        >= (isSample(row) ? SAMPLE_DELAY : DELAY).toNanos();
  }

  @GuardedBy("this") private boolean isSample(Waiting row) {
    return droppedNanos - row.readNanos() >= 0;
  }

  /** Returns how many of the waiting rows end a lease. */
  synchronized long countEnds() {
    return rows.values().stream().filter(row -> !row.lease().isHeld()).count();
  }

  synchronized void removeEnds() {
    rows.values().removeIf(row -> !row.lease().isHeld());
  }

  synchronized void clear() {
    rows.clear();
  }
}
