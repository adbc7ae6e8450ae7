package bindery.feeder;

import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Builds a probe item that reveals whether an item was accepted when its acknowledgement was lost.
 * For a resent item the cluster reports only {@code SEEN_BEFORE}, even if it was rejected. Counting
 * it as accepted could let a full resync remove a lease that the source still has.
 */
public final class LostAckProbe {
  private LostAckProbe() {}

  /**
   * Returns the probe, to be sent with a new sequence number. The item's puts are resent alone as a
   * copy, which is validated again but replaces nothing newer. An item with SEEN and no puts is
   * resent unchanged, since SEEN has no copy form; at equal CLT it counts as the later update.
   *
   * @return empty if the item has neither, and so keeps no lease, or if the copy flag would make it
   *     too large
   */
  public static Optional<Item> of(Item lost) {
    Exchange original = lost.getExchange();
    List<LeaseUpdate> puts =
        original.getLeasesList().stream()
            .filter(lease -> lease.getOperation() == Operation.PUT)
            .toList();
    if (puts.isEmpty()) {
      boolean isSeen =
          original.getLeasesList().stream()
              .anyMatch(lease -> lease.getOperation() == Operation.SEEN);
      return isSeen ? Optional.of(lost) : Optional.empty();
    }
    Exchange copy = original.toBuilder().clearLeases().addAllLeases(puts).setCopy(true).build();
    return Optional.of(Item.newBuilder().setExchange(copy).build())
        .filter(item -> item.getSerializedSize() <= FeedStream.ITEM_BYTES_MAX);
  }
}
