package bindery.feeder;

import bindery.v1.ItemResult;
import bindery.v1.ItemWarning;
import java.util.List;

/**
 * Receives the acknowledgements of a feed stream. Called by one thread at a time, in sequence
 * order. It must not call the stream, and must not block because that delays later
 * acknowledgements.
 */
@FunctionalInterface
public interface AckListener {
  /** Called when items are on disk at a majority and visible to all later queries. */
  void committed(Committed items);

  /** Called when a node has ended the stream permanently, so that a waiting owner can react. */
  default void failed() {}

  /**
   * A range of committed items.
   *
   * @param throughSequence the sequence of the last item
   * @param revision the revision from which queries see the items
   * @param results the items that were not simply accepted. An item that was resent because its
   *     acknowledgement was lost appears as {@code SEEN_BEFORE}
   * @param warnings the items of which the node ignored a part
   */
  record Committed(
      long firstSequence,
      long throughSequence,
      long revision,
      List<ItemResult> results,
      List<ItemWarning> warnings) {
    public Committed {
      results = List.copyOf(results);
      warnings = List.copyOf(warnings);
    }

    public long count() {
      return throughSequence - firstSequence + 1;
    }
  }
}
