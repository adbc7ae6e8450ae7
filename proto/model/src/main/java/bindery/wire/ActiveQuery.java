package bindery.wire;

import bindery.model.Duid;
import bindery.model.OptionCode;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Represents a valid ACTIVELEASEQUERY message, which subscribes to changes of bindings (RFC 7653
 * 6.2.1).
 *
 * @param transactionId 0..0xffffff
 * @param requestor the requestor's DUID
 * @param filter selects the bindings; empty for all. Its transaction-id, options and times are
 *     ignored
 * @param requestedOptions the option codes to return for each client, in ascending order; never
 *     LQ_BASE_TIME
 * @param baseTimeRequested whether every message should carry base-time
 * @param startTime also requests earlier changes since this time, in seconds since 2000,
 *     0..4294967295; empty for none
 */
public record ActiveQuery(
    int transactionId,
    Duid requestor,
    Optional<LeaseQuery> filter,
    SortedSet<Integer> requestedOptions,
    boolean baseTimeRequested,
    OptionalLong startTime) {
  /** Copies the option codes and removes LQ_BASE_TIME from them. */
  public ActiveQuery {
    TreeSet<Integer> codes = new TreeSet<>(requestedOptions);
    baseTimeRequested |= codes.remove(OptionCode.LQ_BASE_TIME);
    requestedOptions = Collections.unmodifiableSortedSet(codes);
  }

  /** Creates a query for all bindings, with base-time and no options. */
  public static ActiveQuery ofAll(int transactionId, Duid requestor) {
    return new ActiveQuery(
        transactionId,
        requestor,
        Optional.empty(),
        Collections.emptySortedSet(),
        true,
        OptionalLong.empty());
  }

  /** Creates a query for the same bindings and options as a bulk query, with base-time. */
  public static ActiveQuery of(LeaseQuery query) {
    return new ActiveQuery(
        query.transactionId(),
        query.requestor(),
        Optional.of(query),
        query.requestedOptions(),
        true,
        query.startTime());
  }

  /** Returns a copy with that start time. */
  public ActiveQuery since(OptionalLong time) {
    return new ActiveQuery(
        transactionId, requestor, filter, requestedOptions, baseTimeRequested, time);
  }

  /** Returns a copy with that transaction-id. */
  public ActiveQuery numbered(int id) {
    return new ActiveQuery(id, requestor, filter, requestedOptions, baseTimeRequested, startTime);
  }

  /** Returns a copy that requests those options. */
  public ActiveQuery requesting(Collection<Integer> codes) {
    return new ActiveQuery(
        transactionId, requestor, filter, new TreeSet<>(codes), baseTimeRequested, startTime);
  }
}
