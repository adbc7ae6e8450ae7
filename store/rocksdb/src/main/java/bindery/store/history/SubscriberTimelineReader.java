package bindery.store.history;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.IndexedField;
import bindery.store.row.KeyRange;
import bindery.store.row.SearchIndexKeys;
import bindery.store.row.SearchTerm;
import bindery.store.scan.BytePattern;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Builds the {@link LeaseTimeline} of the periods that match a filter. The caller first finds the
 * leases, through the search index or by a scan of the records.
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
   * Adds the leases of the matching periods that have ended. Needs a complete search index.
   *
   * @param terms each matching record has one of them, or a lease that overlaps one of the prefixes
   * @param onRow may pause the search, or throw to abort it
   */
  public void search(
      List<SearchTerm> terms, List<Ipv6Prefix> prefixes, long from, long to, Runnable onRow) {
    long earliestEnd = timeline.earliestEnd(from);
    Consumer<byte[]> addRecord =
        index -> {
          if (HistoryKeys.time(index) >= earliestEnd) {
            addPeriods(HistoryEntry.decode(timeline.record(index)), earliestEnd, to);
          }
        };
    for (Ipv6Prefix prefix : prefixes) {
      for (LeaseKey lease : RelatedLeaseFinder.find(pinned.reader(), prefix)) {
        visitIndex(HistoryKeys.rowsOf(lease), onRow, addRecord);
      }
    }
    for (SearchTerm term : terms) {
      visitIndex(term.rowsIn(SearchIndexKeys.RECORD_ROWS), onRow, addRecord);
    }
    if (hasAllClients()) {
      for (Bytes client : clients) {
        SearchTerm term = IndexedField.LATE_CLIENT.term(client);
        visitIndex(term.rowsIn(SearchIndexKeys.RECORD_ROWS), onRow, this::addLateUpdate);
      }
    } else {
      visitIndex(HistoryKeys.LATE_INDEX_ROWS, onRow, this::addLateUpdate);
    }
  }

  /**
   * Like {@link #search}, but reads all records from the start of the range.
   *
   * @param patterns each matching record contains one of them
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
          addPeriods(HistoryEntry.decode(Arrays.copyOf(rows.value(), size)), earliestEnd, to);
        }
      }
    }
    if (!clients.isEmpty()) {
      visitIndex(HistoryKeys.LATE_INDEX_ROWS, onRow, this::addLateUpdate);
    }
  }

  private void visitIndex(KeyRange range, Runnable onRow, Consumer<byte[]> visitor) {
    try (RangeScan index = new RangeScan(pinned, ColumnFamily.HISTORY, false, 0, List.of(range))) {
      while (hasRoom() && index.next()) {
        onRow.run();
        visitor.accept(index.copyKey());
      }
    }
  }

  private void addPeriods(HistoryEntry entry, long from, long to) {
    for (Period period : timeline.recorded(entry, lease -> true)) {
      if (filter.test(period)) {
        addIfInRange(period, from, to);
      }
    }
  }

  private void addIfInRange(Period period, long from, long to) {
    if (TimelineReader.overlaps(period, from, to)) {
      add(period.lease(), period.binding().client());
    } else if (clients.size() < LEASES_MAX) {
      clients.add(period.binding().client().octets());
    }
  }

  // A grant that arrived too late has no period, but it makes its time unknown.
  private void addLateUpdate(byte[] indexKey) {
    HistoryEntry late = HistoryEntry.decode(timeline.record(indexKey));
    if (!hasAllClients()
        || clients.contains(Bytes.wrap(late.record().getLate().getClient().toByteArray()))) {
      leases.addAll(late.leases());
    }
  }

  // Once the set of clients has reached its limit, it may be incomplete, so every update counts.
  private boolean hasAllClients() {
    return clients.size() < LEASES_MAX;
  }

  /** Returns the timeline of the added leases. Call it once. */
  public LeaseTimeline read(long from, long to) {
    return timeline.read(leases, filter, from, to);
  }
}
