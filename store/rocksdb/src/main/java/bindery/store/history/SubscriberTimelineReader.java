package bindery.store.history;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.scan.BytePattern;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Builds the {@link LeaseTimeline} of the periods that match a filter. History has no index for
 * clients, so a scan of its records first finds the leases.
 *
 * <p>Times are seconds since 2000. Serves one lookup, on a snapshot that the caller holds.
 */
public final class SubscriberTimelineReader {
  /** A timeline of more leases is truncated. */
  public static final int LEASES_MAX = RelatedLeaseFinder.LEASES_MAX;

  private final PinnedSnapshot pinned;
  private final TimelineReader timeline;
  private final Predicate<Period> filter;
  private final Set<LeaseKey> leases = new LinkedHashSet<>();
  private final Set<Bytes> clients = new HashSet<>();

  public SubscriberTimelineReader(
      PinnedSnapshot pinned, TimelineReader timeline, Predicate<Period> filter) {
    this.pinned = pinned;
    this.timeline = timeline;
    this.filter = filter;
  }

  /** Adds a lease to read. */
  public void add(LeaseKey lease, Duid client) {
    if (hasRoom()) {
      leases.add(lease);
      clients.add(client.octets());
    }
  }

  private boolean hasRoom() {
    return leases.size() <= LEASES_MAX;
  }

  /**
   * Adds the leases of the matching periods that have ended.
   *
   * @param patterns each matching record contains one of them
   * @param onRow may pause the scan, or throw to abort it
   */
  public void scan(List<BytePattern> patterns, long from, long to, Runnable onRow) {
    long earliestEnd = timeline.earliestEnd(from);
    try (RangeScan rows = RangeScan.scanAll(pinned, ColumnFamily.HISTORY, HistoryKeys.RECORDS)) {
      for (boolean hasRow = rows.seek(HistoryKeys.record(earliestEnd, 0));
          hasRow && hasRoom();
          hasRow = rows.next()) {
        onRow.run();
        int size = rows.readValue();
        if (BytePattern.anyOccursIn(patterns, rows.value(), size)) {
          HistoryEntry entry = HistoryEntry.decode(Arrays.copyOf(rows.value(), size));
          for (Period period : timeline.recorded(entry, lease -> true)) {
            if (filter.test(period)) {
              addIfInRange(period, earliestEnd, to);
            }
          }
        }
      }
    }
    addLateUpdates(onRow);
  }

  private void addIfInRange(Period period, long from, long to) {
    if (TimelineReader.overlaps(period, from, to)) {
      add(period.lease(), period.binding().client());
    } else if (clients.size() < LEASES_MAX) {
      clients.add(period.binding().client().octets());
    }
  }

  // A grant that arrived too late has no period, but it makes its time unknown.
  private void addLateUpdates(Runnable onRow) {
    try (RangeScan index =
        RangeScan.scanAll(pinned, ColumnFamily.HISTORY, HistoryKeys.LATE_INDEX_ROWS)) {
      while (!clients.isEmpty() && hasRoom() && index.next()) {
        onRow.run();
        HistoryEntry late = HistoryEntry.decode(timeline.record(index.copyKey()));
        // Once the set of clients has reached its limit, it may be incomplete, so every update
        // counts.
        if (clients.size() >= LEASES_MAX
            || clients.contains(Bytes.wrap(late.record().getLate().getClient().toByteArray()))) {
          leases.addAll(late.leases());
        }
      }
    }
  }

  /** Returns the timeline of the added leases. Call it once. */
  public LeaseTimeline read(long from, long to) {
    return timeline.read(leases, filter, from, to);
  }
}
