package bindery.feed;

import bindery.feed.item.ItemMapper;
import bindery.feed.item.ItemMapper.MappedItem;
import bindery.log.v1.Item;
import bindery.raft.model.ProposalPriority;
import bindery.v1.Batch;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.ItemWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Holds a feed batch in log form, split into one or more segments that each fit a log entry.
 * Rejections and warnings are in sequence order.
 */
record MappedBatch(
    List<BatchSegment> segments, List<ItemResult> rejects, List<ItemWarning> warnings) {
  /** Only a segment with a single item may be larger. */
  static final int SEGMENT_BYTES_MAX = 64 << 10;

  // Tag and length of an item within a group.
  private static final int ITEM_FRAME_BYTES = 5;

  /** Maps a non-empty batch. The filter may replace the mapped items, one for one. */
  static MappedBatch map(Batch batch, ProposalPriority priority, UnaryOperator<List<Item>> filter) {
    List<ItemResult> rejects = new ArrayList<>();
    List<ItemWarning> warnings = new ArrayList<>();
    List<Item> items = new ArrayList<>(batch.getItemsCount());
    long sequence = batch.getFirstSequence();
    for (bindery.v1.Item input : batch.getItemsList()) {
      MappedItem mapped = ItemMapper.map(input);
      if (mapped.isRejected()) {
        rejects.add(
            ItemResult.newBuilder()
                .setSequence(sequence)
                .setOutcome(Outcome.REJECTED)
                .setReason(mapped.reason())
                .setMessage(mapped.message())
                .build());
      }
      if (mapped.warning().isPresent()) {
        warnings.add(mapped.warning().get().toBuilder().setSequence(sequence).build());
      }
      items.add(mapped.item());
      sequence++;
    }
    return new MappedBatch(split(batch, priority, filter.apply(items)), rejects, warnings);
  }

  private static List<BatchSegment> split(Batch batch, ProposalPriority priority, List<Item> all) {
    List<BatchSegment> segments = new ArrayList<>();
    List<Item> items = new ArrayList<>();
    int bytes = 0;
    long sequence = batch.getFirstSequence();
    for (Item item : all) {
      int size = item.getSerializedSize() + ITEM_FRAME_BYTES;
      if (!items.isEmpty() && bytes + size > SEGMENT_BYTES_MAX) {
        segments.add(segment(batch, priority, sequence, items, bytes));
        items.clear();
        bytes = 0;
      }
      items.add(item);
      bytes += size;
      sequence++;
    }
    segments.add(segment(batch, priority, sequence, items, bytes));
    return segments;
  }

  private static BatchSegment segment(
      Batch batch, ProposalPriority priority, long nextSequence, List<Item> items, int bytes) {
    return new BatchSegment(
        nextSequence - items.size(), items, bytes, batch.getSourceClockMillis(), priority);
  }
}
