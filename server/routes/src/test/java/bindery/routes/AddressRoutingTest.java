package bindery.routes;

import static bindery.routes.FakeKernelRoutes.BOOT;
import static bindery.routes.FakeKernelRoutes.PROTOCOL;
import static bindery.routes.RouteSamples.device;
import static bindery.routes.RouteSamples.direct;
import static bindery.routes.RouteSamples.hop;
import static bindery.routes.RouteSamples.lease;
import static bindery.routes.RouteSamples.name;
import static bindery.routes.RouteSamples.port;
import static bindery.routes.RouteSamples.relayed;
import static bindery.routes.kernel.RouteChange.ADDRESS_PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceListing;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.RouteChange;
import bindery.wire.ClientData;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the host routes that leased addresses get by default. */
final class AddressRoutingTest {
  private static final String LINK = "2001:db8:a::1";
  private static final QuerySubject A = RouteSamples.link(LINK);
  private static final HostInterface ETH1 = port("eth1", 1, LINK + "/64");
  private static final HostInterface ETH2 = port("eth2", 2, LINK + "/64");
  private static final String ON_LINK = "2001:db8:a::5";
  private static final String OFF_LINK = "2001:db8:c::5";
  private static final String PREFIX = "3fff:1::/56";
  private static final String VIA = " via fe80::1 dev eth1";
  private static final String ROUTE = OFF_LINK + "/128" + VIA;
  private static final int METRIC = RouteChange.metric(PROTOCOL, /* isAddress= */ true);

  private RoutePipelineFixture relay = new RoutePipelineFixture(100, ETH1);

  private static ClientData client(int number, String peer, String port, String text) {
    return relayed(
        number, "2001:db8:ff::7", hop(LINK, peer).option(18, name(port)), lease(text, 600));
  }

  private static ClientData client(String text) {
    return client(1, "fe80::1", "eth1", text);
  }

  private static Stream<ClientData> clients(String format, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> client(format.formatted(i)));
  }

  private void answer(Stream<ClientData> bindings) {
    relay.table.beginRound();
    bindings.forEach(data -> relay.table.onAnswer(A, data, false));
    assertThat(relay.table.endRound(Set.of(A), Set.of(), Set.of())).isTrue();
    var unused = relay.plan.removeMissing(device -> true);
  }

  private void answer(ClientData... bindings) {
    answer(Stream.of(bindings));
  }

  private List<String> hostRoutes() {
    var unused = relay.routes();
    return relay.kernel.routesOf(ADDRESS_PROTOCOL);
  }

  private void changeInterfaces(Set<String> withoutCarrier, HostInterface... devices) {
    relay.host =
        new InterfaceSnapshot(
            new InterfaceListing(List.of(devices), withoutCarrier), relay.host, 0);
    relay.table.recompute();
  }

  @Test
  void address_withoutAConnectedRoute_hasItsOwnProtocolUntilItsLeaseEnds() {
    answer(client(PREFIX), client(ON_LINK), client(OFF_LINK));

    assertThat(relay.routes()).containsExactly(PREFIX + VIA);
    assertThat(relay.kernel.lines)
        .contains("route add " + ROUTE + " proto 164 metric 2202 expires 600 onlink")
        .hasSize(2);
    assertThat(relay.plan.stats())
        .extracting(RoutePlan.Stats::routes, RoutePlan.Stats::wanted, RoutePlan.Stats::addresses)
        .containsExactly(1, 1, 1);

    relay.table.onChange(A, direct(1, lease(OFF_LINK, 0)));
    assertThat(hostRoutes()).isEmpty();
  }

  @Test
  void connectedRoute_thatAppearsOrBecomesAmbiguous_isFollowed() {
    answer(client(ON_LINK), client(OFF_LINK));
    assertThat(hostRoutes()).containsExactly(ROUTE);

    changeInterfaces(Set.of(), port("eth1", 1, LINK + "/64", "2001:db8:c::1/64"));
    assertThat(hostRoutes()).isEmpty();

    changeInterfaces(Set.of(), ETH1, ETH2);
    assertThat(hostRoutes()).containsExactly(ON_LINK + "/128" + VIA, ROUTE);
  }

  @Test
  void port_thatLosesItsNetworkWithItsCarrier_getsNoHostRoutes() {
    HostInterface uplink = port("eth0", 9, "2001:db8:ff::7/64");
    changeInterfaces(Set.of(), uplink, ETH1);
    answer(client(ON_LINK), client(PREFIX));

    changeInterfaces(Set.of("eth1"), uplink, port("eth1", 1));
    assertThat(hostRoutes()).isEmpty();
    assertThat(relay.routes()).containsExactly(PREFIX + VIA);

    changeInterfaces(Set.of(), uplink, port("eth1", 1));
    assertThat(hostRoutes()).containsExactly(ON_LINK + "/128" + VIA);
  }

  @Test
  void pppSession_inAVrf_hasTheRouteInItsTableWhileItIsUp() {
    HostInterface loopback = device("blue", 5, HostInterface.Kind.LOOPBACK, 10, LINK + "/64");
    changeInterfaces(Set.of(), loopback, device("alice", 6, HostInterface.Kind.PPP, 10));
    answer(client(1, "fe80::1", "alice", ON_LINK));
    assertThat(hostRoutes()).containsExactly(ON_LINK + "/128 via fe80::1 dev alice table 10");

    changeInterfaces(Set.of(), loopback);
    assertThat(hostRoutes()).isEmpty();
    assertThat(relay.table.skippedCount()).isZero();
    assertThat(relay.table.takeUnreported()).isEmpty();
  }

  @Test
  void portName_onAnotherNetworkThanTheLinkAddress_doesNotOverrideTheConnectedRoute() {
    changeInterfaces(Set.of(), ETH1, port("eth2", 2, "2001:db8:b::1/64"));
    answer(client(1, "fe80::1", "eth2", ON_LINK));

    assertThat(hostRoutes()).isEmpty();
  }

  @Test
  void addressOfARelay_thatIsANextHop_getsNoHostRouteAndNeitherDoItsClients() {
    changeInterfaces(Set.of(), ETH1, ETH2);
    answer(client(ON_LINK));
    assertThat(hostRoutes()).hasSize(1);

    relay.table.onChange(A, client(2, ON_LINK, "eth1", PREFIX));
    relay.table.onChange(A, client(2, ON_LINK, "eth1", OFF_LINK));
    assertThat(hostRoutes()).isEmpty();
    relay.table.onChange(A, client(ON_LINK));
    assertThat(hostRoutes()).isEmpty();
    relay.table.recompute();
    assertThat(hostRoutes()).isEmpty();
    assertThat(relay.routes()).containsExactly(PREFIX + " via " + ON_LINK + " dev eth1");
  }

  @Test
  void addresses_beyondTheRouteLimit_displaceNoPrefix() {
    int count = 200 + DelegationTable.SKIPPED_MAX;
    answer(Stream.concat(clients("2001:db8:c::%x", count), clients("3fff:%x::/56", 100)));

    assertThat(relay.routes()).hasSize(100);
    assertThat(hostRoutes()).hasSize(100);
    assertThat(relay.table.skippedCount()).isZero();
    assertThat(relay.table.takeAddressOverflow()).isTrue();
  }

  @Test
  void addressLimit_leavesTheHeapThatThePrefixesMayNeed() {
    assertThat(RoutePlan.addressesMax(100_000, 224L << 20)).isEqualTo(100_000);
    assertThat(RoutePlan.addressesMax(200_000, 212L << 20)).isEqualTo(17_088);
    assertThat(RoutePlan.addressesMax(100_000, 64L << 20)).isZero();
  }

  @Test
  void connectedAddresses_beyondTheRouteLimit_causeNoWarning() {
    answer(clients("2001:db8:a::1:%x", 200 + DelegationTable.SKIPPED_MAX));

    assertThat(relay.table.takeAddressOverflow()).isFalse();
    assertThat(relay.table.takeUnreported()).isEmpty();
  }

  @Test
  void removeLimit_appliesToPrefixesAndAddressesSeparately() {
    relay = new RoutePipelineFixture(1_000, AddressRouting.SEPARATE, 100, ETH1);
    answer(Stream.concat(clients("2001:db8:c::%x", 900), clients("3fff:%x::/56", 50)));

    answer(Stream.concat(clients("2001:db8:c::%x", 890), clients("3fff:%x::/56", 20)));
    assertThat(relay.routes()).hasSize(50);
    assertThat(hostRoutes()).hasSize(890);

    answer(clients("3fff:%x::/56", 45));
    assertThat(relay.routes()).hasSize(45);
    assertThat(hostRoutes()).hasSize(890);
    assertThat(relay.plan.stats().heldBack()).isZero();

    relay.table.onChange(A, client("2001:db8:c::/56"));
    assertThat(hostRoutes()).as("inside a new prefix").isEmpty();
  }

  @Test
  void restart_adoptsItsOwnHostRoutes_andLeavesThoseOfOthers() throws IOException {
    String ofOtherService = "2001:db8:c::7/128" + VIA;
    relay.kernel.put(ROUTE, ADDRESS_PROTOCOL, METRIC, 600);
    relay.kernel.put("2001:db8:c::6/128" + VIA, ADDRESS_PROTOCOL, METRIC, 600);
    relay.kernel.put(ofOtherService, ADDRESS_PROTOCOL, RouteChange.metric(155, true), 600);
    relay.kernel.put("2001:db8:c::8/128 via fe80::8 dev eth1", BOOT, 1_024, 600);
    relay.read();
    answer(client(OFF_LINK), client("2001:db8:c::8"));
    relay.read();

    assertThat(hostRoutes()).containsExactly(ROUTE, ofOtherService);
    assertThat(relay.kernel.lines).hasSize(1);
    assertThat(relay.plan.stats().conflicts()).isZero();
  }

  @Test
  void restart_withAnotherSetting_convertsOrRemovesTheRoutes() throws IOException {
    relay.kernel.put(ROUTE, PROTOCOL, RouteChange.METRIC, 600);
    relay.read();
    answer(client(OFF_LINK));
    assertThat(relay.routes()).isEmpty();
    assertThat(hostRoutes()).containsExactly(ROUTE);

    restart(AddressRouting.AS_PREFIXES);
    assertThat(hostRoutes()).as("until a server answers").containsExactly(ROUTE);
    answer(client(OFF_LINK));
    assertThat(relay.routes()).containsExactly(ROUTE);
    assertThat(hostRoutes()).isEmpty();

    restart(AddressRouting.OFF);
    assertThat(hostRoutes()).isEmpty();
    answer(client(OFF_LINK));
    assertThat(relay.routes()).isEmpty();
    assertThat(hostRoutes()).isEmpty();
  }

  private void restart(AddressRouting addresses) throws IOException {
    relay = new RoutePipelineFixture(100, addresses, ETH1);
    relay.kernel.put(ROUTE, ADDRESS_PROTOCOL, METRIC, 600);
    relay.read();
  }

  @Test
  void protocol_ofAddresses_isNeverThatOfPrefixes() {
    assertThat(RouteChange.protocol(ADDRESS_PROTOCOL, true)).isNotEqualTo(ADDRESS_PROTOCOL);
  }
}
