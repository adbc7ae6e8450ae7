package bindery.lookup;

import bindery.base.FutureFailure;
import bindery.model.Ipv6Address;
import bindery.query.LastQueryRule;
import bindery.store.StoreView;
import bindery.store.scan.BindingCensus;
import bindery.v1.ListRelaysResponse;
import bindery.v1.RelaySummary;
import bindery.v1.RequestorQuery;
import bindery.v1.UnreachableNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Builds the result of ListRelays from a census and the nodes' last queries. */
final class RelayReport {
  private static final long GROUP_HEAP_BYTES = 300;
  private static final long QUERY_HEAP_BYTES = 1_000;

  private RelayReport() {}

  /** Estimates the heap that a census and its report need. */
  static long heapBytes(CensusCache.Count count, int requestors) {
    BindingCensus census = count.census();
    int groups = census.byRelay().size() + census.byLinkAddress().size() + census.byLink().size();
    return GROUP_HEAP_BYTES * groups + QUERY_HEAP_BYTES * requestors;
  }

  /** Builds the last response. Blocks until every node has replied or failed. */
  static ListRelaysResponse build(
      CensusCache.Count count,
      Map<String, CompletableFuture<List<RequestorQuery>>> replies,
      Supplier<StoreView> views) {
    List<RelaySummary> relays = relays(count.census());
    ListRelaysResponse.Builder response =
        ListRelaysResponse.newBuilder()
            .addAllRelays(relays)
            .setBindings(count.census().live())
            .setBindingsWithRelayData(count.census().withRelayData())
            .setSummary(
                count.summary().toBuilder()
                    .setResults(relays.size())
                    .setTruncated(count.census().isPartial()));
    List<RequestorQuery> queries = new ArrayList<>();
    new TreeMap<>(replies)
        .forEach(
            (node, reply) -> {
              try {
                reply.get().forEach(query -> queries.add(query.toBuilder().setNode(node).build()));
              } catch (ExecutionException e) {
                String reason = String.valueOf(FutureFailure.cause(e).getMessage());
                response.addUnreachableNodes(
                    UnreachableNode.newBuilder().setNode(node).setReason(reason));
              } catch (InterruptedException e) {
                throw LookupException.interrupted();
              }
            });
    try (StoreView view = views.get()) {
      queries.stream()
          .collect(
              Collectors.groupingBy(
                  RequestorQuery::getRequestor, LinkedHashMap::new, Collectors.toList()))
          .values()
          .stream()
          .map(rows -> withoutConfiguredLinks(LastQueryRule.merge(rows), view))
          .sorted(Comparator.comparingLong(RequestorQuery::getEndMillis).reversed())
          .forEach(response::addLastQueries);
    }
    return response.build();
  }

  // A node does not learn that another node has answered a link since an operator added it.
  private static RequestorQuery withoutConfiguredLinks(RequestorQuery row, StoreView view) {
    return row.toBuilder()
        .clearRefusedLinks()
        .addAllRefusedLinks(
            row.getRefusedLinksList().stream()
                .filter(link -> view.linksOf(Ipv6Address.parse(link)).isEmpty())
                .toList())
        .build();
  }

  private static List<RelaySummary> relays(BindingCensus census) {
    List<RelaySummary> relays = new ArrayList<>();
    new TreeMap<>(census.byRelay())
        .forEach(
            (id, bindings) ->
                relays.add(
                    RelaySummary.newBuilder()
                        .setRelayId(id.toString())
                        .setBindings(bindings)
                        .build()));
    new TreeMap<>(census.byLinkAddress())
        .forEach(
            (address, bindings) ->
                relays.add(
                    RelaySummary.newBuilder()
                        .setLinkAddress(address.toString())
                        .setBindings(bindings)
                        .build()));
    relays.sort(Comparator.comparingLong(RelaySummary::getBindings).reversed());
    return relays;
  }
}
