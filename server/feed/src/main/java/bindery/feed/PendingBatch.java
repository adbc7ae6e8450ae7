package bindery.feed;

import bindery.feed.BatchSegment.Commit;
import bindery.feed.item.ItemMapper;
import bindery.log.v1.Item;
import bindery.v1.Ack;
import bindery.v1.ItemResult;
import bindery.v1.ItemWarning;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the results of a feed batch until it can be acknowledged. Guarded by its session. */
final class PendingBatch {
  private final long firstSequence;
  private final int items;
  private final int bytes;
  private final long startNanos;
  private int segmentsLeft;
  private long revision;
  private long unchanged;
  private final SortedMap<Long, ItemResult> results = new TreeMap<>();
  private final List<ItemWarning> warnings;

  PendingBatch(long firstSequence, int items, int bytes, MappedBatch mapped, long nowNanos) {
    startNanos = nowNanos;
    this.firstSequence = firstSequence;
    this.items = items;
    this.bytes = bytes;
    warnings = mapped.warnings();
    segmentsLeft = mapped.segments().size();
    mapped.rejects().forEach(reject -> results.put(reject.getSequence(), reject));
  }

  int bytes() {
    return bytes;
  }

  /** Records the commit of the next segment; returns true if it was the last. */
  boolean recordCommit(BatchSegment segment, Commit commit) {
    revision = commit.revision();
    for (bindery.log.v1.ItemResult logResult : commit.result().getItemsList()) {
      int index = logResult.getIndex() - commit.offset();
      if (index >= 0 && index < segment.items().size()) {
        // A rejection by this node takes precedence, even if the sequence number was seen before.
        results.putIfAbsent(
            segment.firstSequence() + index,
            ItemMapper.mapResult(segment.firstSequence() + index, logResult));
      }
    }
    unchanged += segment.items().stream().filter(Item::hasUnchanged).count();
    segmentsLeft--;
    return segmentsLeft == 0;
  }

  Ack toAck() {
    return Ack.newBuilder()
        .setThroughSequence(firstSequence + items - 1)
        .setRevision(revision)
        .addAllResults(results.values())
        .addAllWarnings(warnings)
        .build();
  }

  void recordMetrics(FeedMetrics metrics, long nowNanos) {
    metrics.recordAck(items, results.values(), nowNanos - startNanos);
    metrics.recordUnchanged(unchanged);
    warnings.forEach(metrics::recordWarning);
  }
}
