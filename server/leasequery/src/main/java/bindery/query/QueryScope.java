package bindery.query;

import bindery.model.Duid;
import bindery.model.OptionCode;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryDecoder;
import bindery.wire.QueryKey;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Restricts which queries a requestor may send and which links and options it may see (RFC 5007
 * 4.4.1, RFC 5460 8). Immutable.
 *
 * @param queryTypes the allowed type codes; empty allows all
 * @param links the names of the visible links; empty allows all. An unknown name matches nothing
 * @param relayIds if not empty, only queries by these relay-IDs are allowed
 * @param hiddenOptions option codes hidden in addition to the sensitive ones (S-53). Code 47 hides
 *     relay data; the options inside it cannot be hidden separately
 * @param alwaysSent option codes that every query counts as requesting
 * @param serverIds the DUIDs of other servers that a query may be addressed to
 */
public record QueryScope(
    Set<Integer> queryTypes,
    List<String> links,
    Set<Duid> relayIds,
    Set<Integer> hiddenOptions,
    Set<Integer> alwaysSent,
    Set<Duid> serverIds) {
  public static final QueryScope ALL = new QueryScope(Set.of(), List.of(), Set.of(), Set.of());

  public QueryScope(
      Set<Integer> queryTypes, List<String> links, Set<Duid> relayIds, Set<Integer> hiddenOptions) {
    this(queryTypes, links, relayIds, hiddenOptions, Set.of(), Set.of());
  }

  public QueryScope {
    alwaysSent = Set.copyOf(alwaysSent);
    serverIds = Set.copyOf(serverIds);
    queryTypes = Set.copyOf(queryTypes);
    links = List.copyOf(links);
    relayIds = Set.copyOf(relayIds);
    hiddenOptions = Set.copyOf(hiddenOptions);
    hiddenOptions.forEach(QueryScope::checkHidden);
  }

  /**
   * Checks that an option can be hidden.
   *
   * @throws IllegalArgumentException if it appears only inside relay data, which is returned whole
   *     or not at all
   */
  public static void checkHidden(int code) {
    if (RequestedOptions.RELAY_OPTIONS.contains(code)) {
      throw new IllegalArgumentException(
          String.format(
              "option %s cannot be hidden separately, because it is returned only inside"
                  + " relay data (expected %s, which hides all relay data)",
              code, OptionCode.LQ_RELAY_DATA));
    }
  }

  public static boolean canAlwaysSend(int code) {
    RequestedOptions selected = RequestedOptions.of(Set.of(code), Set.of());
    return selected.wantsRelayData() || selected.wantsOptions();
  }

  /** Returns why the query is not allowed, as text for the requestor; empty if it is allowed. */
  Optional<String> denialReason(LeaseQuery query) {
    int type = query.type().code();
    if (!queryTypes.isEmpty() && !queryTypes.contains(type)) {
      return Optional.of("this requestor is not allowed to use query type " + type);
    }
    boolean isAllowedRelay =
        query.key() instanceof QueryKey.ByRelayId relay && relayIds.contains(relay.relay());
    return relayIds.isEmpty() || isAllowedRelay
        ? Optional.empty()
        : Optional.of("this requestor may query only by its own relay-ID");
  }

  /** Returns the query as if it also requested the options that are always sent. */
  public LeaseQuery complete(LeaseQuery query) {
    return alwaysSent.isEmpty()
        ? query
        : query.requesting(withAlwaysSent(query.requestedOptions()));
  }

  /** Returns the accepted server ID that a message names, or else the cluster's own. */
  public Duid addressee(byte[] message, Duid own) {
    return serverIds.isEmpty()
        ? own
        : QueryDecoder.serverIdOf(message).filter(serverIds::contains).orElse(own);
  }

  public Set<Integer> withAlwaysSent(Set<Integer> requested) {
    Set<Integer> all = new HashSet<>(requested);
    all.addAll(alwaysSent);
    return all;
  }

  QueryScope restrictToLink(String name) {
    return new QueryScope(
        queryTypes, List.of(name), relayIds, hiddenOptions, alwaysSent, serverIds);
  }

  public Set<Integer> allHiddenOptions(Set<Integer> sensitiveOptions) {
    if (hiddenOptions.isEmpty()) {
      return sensitiveOptions;
    }
    Set<Integer> all = new HashSet<>(sensitiveOptions);
    all.addAll(hiddenOptions);
    return all;
  }
}
