package bindery.store.apply.lease;

import bindery.log.v1.Conflict;
import bindery.log.v1.ItemResult;
import bindery.log.v1.ItemResult.Outcome;
import bindery.store.model.RejectedItemException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says whether the store has accepted an exchange, and what its feeder must learn about it.
 *
 * @param staleLeases the indexes of the exchange's updates that have lost
 * @param newerCltt the latest CLT that a copy has lost to, in seconds since 1970; 0 if there is
 *     none
 * @param conflicts the stored leases about which the feeder should ask its server
 * @param rejection null unless the exchange was rejected
 */
public record ExchangeResult(
    Outcome outcome,
    List<Integer> staleLeases,
    long newerCltt,
    List<Conflict> conflicts,
    @Nullable RejectedItemException rejection) {

  /** Every update has won. */
  static final ExchangeResult ACCEPTED =
      new ExchangeResult(Outcome.ACCEPTED, List.of(), 0, List.of(), null);

  /** An exchange without leases has changed no binding. */
  static final ExchangeResult STALE = stale(List.of(), 0);

  static ExchangeResult stale(List<Integer> staleLeases, long newerCltt) {
    return new ExchangeResult(Outcome.STALE, staleLeases, newerCltt, List.of(), null);
  }

  static ExchangeResult rejected(RejectedItemException rejection) {
    return new ExchangeResult(Outcome.REJECTED, List.of(), 0, List.of(), rejection);
  }

  ExchangeResult withConflicts(List<Conflict> found) {
    return new ExchangeResult(outcome, staleLeases, newerCltt, found, rejection);
  }

  boolean isStale() {
    return outcome == Outcome.STALE;
  }

  public boolean isRejected() {
    return outcome == Outcome.REJECTED;
  }

  /**
   * Returns the item's part of the log entry's result. That result omits an item that was accepted
   * without conflicts, so this is then null.
   */
  public ItemResult.@Nullable Builder toItemResult() {
    if (outcome == Outcome.ACCEPTED && conflicts.isEmpty()) {
      return null;
    }
    ItemResult.Builder result =
        ItemResult.newBuilder()
            .setOutcome(outcome)
            .addAllStaleLeases(staleLeases)
            .setNewerCltt(newerCltt)
            .addAllConflicts(conflicts);
    if (rejection != null) {
      result
          .setReason(rejection.reason().getNumber())
          .setMessage(String.valueOf(rejection.getMessage()));
    }
    return result;
  }
}
