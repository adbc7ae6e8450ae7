package bindery.feeder;

import bindery.v1.ItemResult;

/**
 * Describes what the cluster has done with one item.
 *
 * @param result the node's result. It is {@code SEEN_BEFORE} if the acknowledgement was lost, and
 *     no probe has replaced it
 * @param isSeenBefore whether the item was resent after the cluster had applied it
 * @param isSkipped whether the item was rejected only because its client exceeds a limit, which
 *     leaves a resync complete
 */
public record ItemOutcome(ItemResult result, boolean isSeenBefore, boolean isSkipped) {
  static final ItemOutcome ACCEPTED =
      new ItemOutcome(ItemResult.getDefaultInstance(), false, false);

  public boolean isRejected() {
    return result.getOutcome() == ItemResult.Outcome.REJECTED;
  }

  public boolean isStale() {
    return result.getOutcome() == ItemResult.Outcome.STALE;
  }

  /** Returns why the item was rejected. */
  public String reason() {
    return result.getMessage().isEmpty()
        ? result.getReason().toString()
        : result.getMessage() + " [" + result.getReason() + "]";
  }
}
