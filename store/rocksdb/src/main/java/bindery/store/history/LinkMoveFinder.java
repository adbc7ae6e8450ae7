package bindery.store.history;

import bindery.log.v1.LeasePeriod;
import bindery.model.Bytes;
import bindery.model.LeaseKey;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.LeaseTimeline.Unknown;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.SourceClocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/**
 * Finds the time at which the holder of a lease appeared on another link. A server then withdraws
 * the lease in its Reply, but Kea keeps it until it expires, so no feeder reports its end.
 *
 * <p>A client with two interfaces, or two devices with one DUID, are on both links at once. So a
 * later renewal or a Release of the first lease ends the doubt, and another hardware address
 * prevents it.
 *
 * <p>History has no index for clients. Only the client's stored leases and their own records are
 * searched, which takes one seek for a client on one link. Times are seconds since 2000. Serves one
 * lookup.
 */
final class LinkMoveFinder {
  // Many devices share a DUID with more bindings, so its appearance says nothing about one of them.
  private static final int BINDINGS_MAX = 8;
  private static final int RECORDS_PER_LEASE_MAX = 16;
  private static final int RECORDS_MAX = 20_000;
  // A client with thousands of leases on each of two links would need millions.
  private static final int SEEKS_MAX = 50_000;

  private final RowReader reader;
  private final BindingCache bindings;
  private final SourceClocks clocks;
  private final BiFunction<HistoryEntry, LeaseKey, List<Period>> recorded;
  private final long now;
  private int recordsRead;
  private int seeks;

  /**
   * Reads from a snapshot that the caller holds.
   *
   * @param recorded returns a record's periods of one lease
   */
  LinkMoveFinder(
      RowReader reader,
      BindingCache bindings,
      SourceClocks clocks,
      BiFunction<HistoryEntry, LeaseKey, List<Period>> recorded,
      long now) {
    this.reader = reader;
    this.bindings = bindings;
    this.clocks = clocks;
    this.recorded = recorded;
    this.now = now;
  }

  /** Returns the part of a period after its client's move; empty if no move is known. */
  Optional<Unknown> findTimeAfterMove(Period period) {
    if (period.binding().link() == 0
        || period.end() == LeasePeriod.Reason.RELEASED
        || period.end() == LeasePeriod.Reason.DECLINED) {
      return Optional.empty();
    }
    long moved =
        bindingsElsewhere(period.binding()).stream()
            .flatMapToLong(key -> arrivals(period, key))
            .min()
            .orElse(Long.MAX_VALUE);
    return moved < period.until()
        ? new Unknown(Unknown.Reason.OTHER_LINK, "", moved, period.until())
            .within(period.since(), now)
        : Optional.empty();
  }

  private List<BindingKey> bindingsElsewhere(BindingKey own) {
    List<BindingKey> keys = new ArrayList<>();
    try (RowIterator index =
        reader.prefix(ColumnFamily.CLIENT, Keys.clientPrefix(Keys.GLOBAL_SPACE, own.client()))) {
      while (index.next()) {
        if (keys.size() == BINDINGS_MAX) {
          return List.of();
        }
        keys.add(Keys.parseClient(index.key()).binding());
      }
    }
    keys.removeIf(key -> !isElsewhere(own, key));
    return keys;
  }

  private static boolean isElsewhere(BindingKey own, BindingKey other) {
    return other.client().equals(own.client()) && other.link() != own.link() && other.link() != 0;
  }

  /** Returns the starts of a binding's periods after the last exchange of this one. */
  private LongStream arrivals(Period period, BindingKey key) {
    BindingRecord binding = bindings.get(key);
    if (areOfTwoInterfaces(period.hardwareAddress(), binding.hardwareAddress())) {
      return LongStream.empty();
    }
    return binding.leases().values().stream()
        .map(clocks::toClusterTime)
        // A change of the links starts a period without an exchange.
        .filter(lease -> Math.min(lease.since(), lease.cltt()) > period.cltt())
        .filter(lease -> !lease.key().equals(period.lease()))
        .mapToLong(lease -> firstStart(period, lease));
  }

  private static boolean areOfTwoInterfaces(Bytes one, Bytes other) {
    return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
  }

  // The client may have dialed again since its move, and got the same lease.
  private long firstStart(Period period, LeaseRecord lease) {
    if (seeks == SEEKS_MAX) {
      return lease.since();
    }
    seeks++;
    try (RowIterator index =
        HistoryIndex.rows(reader, HistoryKeys.INDEX_ROWS, lease.key(), period.cltt() + 1)) {
      for (int i = 0; i < RECORDS_PER_LEASE_MAX && recordsRead < RECORDS_MAX && index.next(); i++) {
        recordsRead++;
        HistoryEntry entry = HistoryEntry.decode(HistoryIndex.record(reader, index.key()));
        for (Period earlier : recorded.apply(entry, lease.key())) {
          if (isElsewhere(period.binding(), earlier.binding()) && earlier.since() > period.cltt()) {
            return Math.min(earlier.since(), lease.since());
          }
        }
      }
    }
    return lease.since();
  }
}
