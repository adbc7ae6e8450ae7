package bindery.query;

import bindery.log.v1.Link;
import bindery.model.Ipv6Address;
import bindery.store.StoreView;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.wire.ActiveQuery;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.StatusCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Turns a leasequery into a scan of bindings or a refusal. It applies the link and address rules
 * (RFC 5007 4.4.1, RFC 5460 7.2) and decides when an empty answer cannot be trusted. Reads only the
 * given snapshot. Thread-safe.
 */
public final class QueryPlanner {
  /**
   * Plans a query.
   *
   * @param silentSince since when updates may be missing, in seconds since 2000; empty if none are
   */
  AnswerPlan plan(LeaseQuery query, QueryScope scope, StoreView view, OptionalLong silentSince) {
    Optional<String> refusal = scope.denialReason(query);
    if (refusal.isPresent()) {
      return AnswerPlan.Refuse.with(StatusCode.NOT_ALLOWED, refusal.get());
    }
    Optional<WithheldReason> obstacle = WithheldReason.forAllQueries(view);
    if (obstacle.isPresent()) {
      return AnswerPlan.Refuse.withheld(obstacle.get());
    }
    Optional<WithheldReason> ifEmpty =
        switch (view.syncState()) {
          case LATER_FIRST_SYNC -> Optional.of(WithheldReason.LATER_FIRST_SYNC);
          case PARTLY_FED -> Optional.of(WithheldReason.PARTLY_FED);
          case NEVER_FED, FIRST_SYNC, FED -> Optional.empty();
        };
    return planScan(query, scope, view, silentSince, ifEmpty.map(AnswerPlan.Refuse::withheld));
  }

  /** Plans which bindings an active query subscribes to. An empty result has no meaning here. */
  public AnswerPlan plan(ActiveQuery query, QueryScope scope, StoreView view) {
    if (query.filter().isPresent()) {
      return plan(query.filter().get(), scope, view, OptionalLong.empty());
    }
    if (!scope.queryTypes().isEmpty() || !scope.relayIds().isEmpty()) {
      return AnswerPlan.Refuse.with(
          StatusCode.NOT_ALLOWED, "this requestor is not allowed to subscribe to all bindings");
    }
    Optional<WithheldReason> obstacle = WithheldReason.forAllQueries(view);
    if (obstacle.isPresent()) {
      return AnswerPlan.Refuse.withheld(obstacle.get());
    }

    List<Integer> links = allowedLinks(scope, List.of(), view);
    return !scope.links().isEmpty() && links.isEmpty()
        ? AnswerPlan.Refuse.with(
            StatusCode.NOT_ALLOWED, "none of the links that this requestor may query exists")
        : new AnswerPlan.Scan(
            new BindingSelector.All(links), true, Optional.empty(), OptionalLong.empty());
  }

  private AnswerPlan planScan(
      LeaseQuery query,
      QueryScope scope,
      StoreView view,
      OptionalLong silentSince,
      Optional<AnswerPlan.Refuse> ifEmpty) {
    QueryKey key = query.key();
    if (key instanceof QueryKey.ByRelayId && !view.hasCarriedRelayIds()) {
      return ifEmpty.orElse(AnswerPlan.Refuse.withheld(WithheldReason.RELAY_ID_NEVER_FED));
    }
    if (key instanceof QueryKey.ByRemoteId && !view.hasCarriedRemoteIds()) {
      return ifEmpty.orElse(AnswerPlan.Refuse.withheld(WithheldReason.REMOTE_ID_NEVER_FED));
    }
    List<Integer> links = List.of();
    if (!query.linkAddress().isUnspecified()) {
      if (view.isRehoming(query.linkAddress())) {
        return AnswerPlan.Refuse.withheld(WithheldReason.REHOMING);
      }
      links = view.linksOf(query.linkAddress());
      if (links.isEmpty()) {
        return notConfigured("no configured link contains " + query.linkAddress());
      }
    }
    if (!scope.links().isEmpty()) {
      links = allowedLinks(scope, links, view);
      if (links.isEmpty()) {
        return AnswerPlan.Refuse.with(
            StatusCode.NOT_ALLOWED, "this requestor is not allowed to query any matching link");
      }
      if (view.isRehoming(links)) {
        return AnswerPlan.Refuse.withheld(WithheldReason.REHOMING);
      }
    }
    return key.match(new ScanPlanner(links, view, silentSince, ifEmpty));
  }

  /** Returns the requested links, or all links if none is requested, that the scope allows. */
  private static List<Integer> allowedLinks(
      QueryScope scope, List<Integer> requested, StoreView view) {
    return scope.links().stream()
        .flatMap(name -> view.topology().byName(name).stream())
        .map(Link::getId)
        .filter(id -> requested.isEmpty() || requested.contains(id))
        .sorted()
        .distinct()
        .toList();
  }

  private record ScanPlanner(
      List<Integer> links,
      StoreView view,
      OptionalLong silentSince,
      Optional<AnswerPlan.Refuse> ifEmpty)
      implements QueryKey.Cases<AnswerPlan> {
    @Override
    public AnswerPlan byLink(QueryKey.ByLink key) {
      return bulkScan(new BindingSelector.ByLink(links));
    }

    @Override
    public AnswerPlan byRelayId(QueryKey.ByRelayId key) {
      return bulkScan(new BindingSelector.ByRelay(key.relay(), links));
    }

    @Override
    public AnswerPlan byRemoteId(QueryKey.ByRemoteId key) {
      return bulkScan(new BindingSelector.ByRemote(key.remote(), links));
    }

    private AnswerPlan bulkScan(BindingSelector selector) {
      return new AnswerPlan.Scan(selector, true, ifEmpty, silentSince);
    }

    @Override
    public AnswerPlan byClientId(QueryKey.ByClientId key) {
      return new AnswerPlan.Scan(
          new BindingSelector.ByClient(key.client(), links), false, ifEmpty, silentSince);
    }

    // The scan finds only live leases, so check first for one that expired while a source was
    // silent.
    @Override
    public AnswerPlan byAddress(QueryKey.ByAddress key) {
      Ipv6Address address = key.address();
      BindingSelector selector = new BindingSelector.ByAddress(address, links);
      Optional<AnswerPlan.Refuse> refusalIfEmpty = ifEmpty;
      if (refusalIfEmpty.isEmpty() && silentSince.isPresent()) {
        try (BindingCursor before = view.scan(selector, false, silentSince.getAsLong())) {
          refusalIfEmpty =
              before.next() && !view.isExpiryConfirmed(before.key())
                  ? Optional.of(AnswerPlan.Refuse.withheld(WithheldReason.SILENT))
                  : refusalIfEmpty;
        }
      }
      if (refusalIfEmpty.isEmpty() && links.isEmpty() && !view.topology().covers(address)) {
        refusalIfEmpty =
            Optional.of(
                notConfigured(address + " is not in any configured link, pool or current lease"));
      }
      return new AnswerPlan.Scan(selector, false, refusalIfEmpty, silentSince);
    }
  }

  private static AnswerPlan.Refuse notConfigured(String reason) {
    return AnswerPlan.Refuse.with(StatusCode.NOT_CONFIGURED, reason);
  }
}
