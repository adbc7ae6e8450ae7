package bindery.lookup;

import bindery.admin.health.FeederActivity;
import bindery.admin.health.SourceDiagnostics;
import bindery.log.v1.Exchange;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadBarrier;
import bindery.store.BindingStore;
import bindery.v1.FeederConnection;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import bindery.v1.ListRelaysResponse;
import bindery.v1.RequestorQuery;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Runs lookups against a real store with one link, without Raft or gRPC. */
final class LookupFixture implements AutoCloseable {
  static final LookupCaller CALLER =
      new LookupCaller("test", "viewer alice", "[2001:db8::9]:4000", () -> false);

  final QueryStoreFixture store;
  final LookupContext context;
  final LookupLimits limits = new LookupLimits();
  final LeaseLookup lookup;
  final Map<String, CompletableFuture<List<RequestorQuery>>> lastQueries = new HashMap<>();
  final List<FeederConnection> connections = new ArrayList<>();
  volatile ReadBarrier barrier;

  /** What the nodes report about the feeders of the first source. */
  final SourceReport.Builder feeders = SourceReport.newBuilder().setId(1);

  LookupFixture(QueryStoreFixture store) {
    this(store, Duration.ZERO);
  }

  LookupFixture(QueryStoreFixture store, Duration confirmationWait) {
    this.store = store;
    barrier = store::barrier;
    context =
        new LookupContext(
            "n1",
            store::view,
            () -> barrier.barrier(),
            () -> false,
            view -> SourceDiagnostics.lookupWarnings(view, activity()),
            view -> SourceDiagnostics.sourcesWithDuplicateFeeder(view, activity()),
            confirmationWait,
            () -> lastQueries);
    lookup = new LeaseLookup(context, limits);
  }

  private FeederActivity activity() {
    return new FeederActivity(
        NodeReport.newBuilder().addSources(feeders).addAllClusterConnections(connections).build());
  }

  static LookupFixture open(Path directory) {
    return open(directory, BindingStore.LEVEL_SUPPORTED);
  }

  /** Opens a store at the level at which searches scan. */
  static LookupFixture withoutSearchIndex(Path directory) {
    return open(directory, BindingStore.LEVEL_MIN);
  }

  private static LookupFixture open(Path directory, int level) {
    return new LookupFixture(
        QueryStoreFixture.open(directory, level)
            .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32")));
  }

  /** Creates an exchange that grants addresses or prefixes for an hour. */
  static Exchange.Builder grant(String duid, String... leases) {
    Exchange.Builder exchange =
        QueryStoreFixture.exchange(0, "a").setClient(QueryStoreFixture.hex(duid));
    for (String lease : leases) {
      exchange.addLeases(
          lease.contains("/")
              ? QueryStoreFixture.delegated(lease, 1_800, 3_600)
              : QueryStoreFixture.address(lease, 1_800, 3_600));
    }
    return exchange;
  }

  /** Adds relay data, outermost relay first, and indexes its IDs as the feed does. */
  static Exchange.Builder relayed(Exchange.Builder exchange, Hop... hops) {
    String message = "";
    for (int i = hops.length - 1; i >= 0; i--) {
      StringBuilder hop = new StringBuilder("0c00" + hex(hops[i].linkAddress()) + hex("fe80::1"));
      hops[i]
          .options()
          .forEach(
              (code, data) -> {
                hop.append(option(code, data));
                if (code == OptionCode.RELAY_ID) {
                  exchange.addRelayIds(QueryStoreFixture.hex(data));
                } else if (code == OptionCode.REMOTE_ID && data.length() >= 2 * RemoteId.SIZE_MIN) {
                  exchange.addRemoteIds(QueryStoreFixture.hex(data));
                }
              });
      message = hop + (message.isEmpty() ? "" : option(OptionCode.RELAY_MESSAGE, message));
    }
    return exchange
        .setRelayed(true)
        .setRelayData(QueryStoreFixture.hex(hex("2001:db8:ff::1") + message));
  }

  /** One relay, with its options' data in hexadecimal. */
  record Hop(String linkAddress, Map<Integer, String> options) {}

  private static String option(int code, String data) {
    return String.format(Locale.ROOT, "%04x%04x%s", code, data.length() / 2, data);
  }

  private static String hex(String address) {
    return HexFormat.of().formatHex(Ipv6Address.parse(address).toArray());
  }

  static String ascii(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns the responses merged into one. */
  LeasesResponse find(FindLeasesRequest.Builder request) {
    LeasesResponse.Builder merged = LeasesResponse.newBuilder();
    lookup.find(request.build(), CALLER, merged::mergeFrom);
    return merged.build();
  }

  List<String> leases(FindLeasesRequest.Builder request) {
    return find(request).getLeasesList().stream().map(FoundLease::getLease).toList();
  }

  /** Returns the last response, which follows those with the progress. */
  LeaseHistoryResponse history(LeaseHistoryRequest request) {
    List<LeaseHistoryResponse> responses = new ArrayList<>();
    lookup.history(request, CALLER, responses::add);
    return responses.get(responses.size() - 1);
  }

  ListRelaysResponse listRelays(boolean allowsCached) {
    ListRelaysResponse.Builder merged = ListRelaysResponse.newBuilder();
    lookup.listRelays(
        ListRelaysRequest.newBuilder().setAllowCached(allowsCached).build(),
        CALLER,
        merged::mergeFrom);
    return merged.build();
  }

  @Override
  public void close() {
    lookup.close();
    store.close();
  }
}
