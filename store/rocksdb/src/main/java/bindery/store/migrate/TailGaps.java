package bindery.store.migrate;

import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.model.SourceMode;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SourceTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the history unknown for the times that a tail affects. Today's rules record other periods
 * and doubts than the old level did, and must not name a subscriber where that level named none.
 *
 * <p>The time of the tail itself is unknown for the whole cluster. An earlier time is unknown only
 * for a source that has confirmed it, or has reported a grant at that time, in the tail. Times are
 * seconds since 1970.
 */
final class TailGaps {
  // By the source's name.
  private final Map<String, Long> confirmedBefore = new HashMap<>();
  private final Map<String, Long> earliestGrants = new HashMap<>();

  // The earliest cluster time of the tail.
  private long start = Long.MAX_VALUE;

  TailGaps(List<Source> flushed) {
    flushed.forEach(source -> confirmedBefore.put(source.getName(), confirmedUntil(source)));
  }

  /** Notes an entry, with the sources before it and its earliest cluster time. */
  void add(Command command, List<Source> sources, ClusterTime time) {
    start = Math.min(start, time.unixSeconds());
    for (Group group : command.getApply().getGroupsList()) {
      if (isRealTime(group, sources)) {
        group.getItemsList().stream()
            .takeWhile(item -> !item.hasBeginSync())
            .map(Item::getExchange)
            .filter(exchange -> !exchange.getCopy())
            .filter(exchange -> exchange.getLeasesList().stream().anyMatch(TailGaps::isGrant))
            .forEach(
                exchange -> earliestGrants.merge(group.getSource(), exchange.getCltt(), Math::min));
      }
    }
  }

  // The rows of a resync or an import can be months old, and say nothing about the history.
  private static boolean isRealTime(Group group, List<Source> sources) {
    return sources.stream()
        .filter(source -> source.getName().equals(group.getSource()))
        .flatMap(source -> source.getFeedersList().stream())
        .filter(feeder -> feeder.getName().equals(group.getFeeder()))
        .anyMatch(feeder -> SourceMode.followsServer(feeder) && !feeder.getSyncOpen());
  }

  private static boolean isGrant(Lease lease) {
    return lease.getOperation() == Lease.Operation.PUT;
  }

  boolean isEmpty() {
    return start == Long.MAX_VALUE;
  }

  /** Adds the gaps, which end at this time, to the batch. */
  void writeTo(RowBatch batch, RowReader reader, ClusterTime end) {
    SourceGapLog gaps = new SourceGapLog(reader, end);
    gaps.addMissed(Source.getDefaultInstance(), start); // a gap without a name counts for all
    for (Source source : SourceTable.readStored(reader)) {
      long since = earliestGrants.getOrDefault(source.getName(), Long.MAX_VALUE);
      long before = confirmedBefore.getOrDefault(source.getName(), 0L);
      if (confirmedUntil(source) > before) {
        since = Math.min(since, before);
      }
      if (since < start) {
        gaps.addMissed(source, since);
      }
    }
    gaps.writeTo(batch);
  }

  private static long confirmedUntil(Source source) {
    return UpgradeSteps.accountedUntil(source).orElse(source.getUncoveredSince());
  }
}
