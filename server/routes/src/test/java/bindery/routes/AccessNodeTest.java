package bindery.routes;

import static bindery.routes.RouteSamples.hop;
import static bindery.routes.RouteSamples.lease;
import static bindery.routes.RouteSamples.port;
import static bindery.routes.RouteSamples.relayed;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceListing;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Route;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the routes of clients whose only relay is a layer 2 access node without a link-address. */
final class AccessNodeTest {
  private static final QuerySubject A = RouteSamples.link("2001:db8:a::1");
  private static final QuerySubject B = RouteSamples.link("2001:db8:b::1");
  private static final HostInterface ETH1 = port("eth1", 1, "2001:db8:a::1/64");
  private static final HostInterface ETH2 = port("eth2", 2, "2001:db8:b::1/64");
  private static final LeaseOption PREFIX = lease("3fff::/56", 7_200);
  private static final ClientData CLIENT = onLine("olt 1/1/1", PREFIX);

  private RoutePipelineFixture relay = new RoutePipelineFixture(9, ETH1, ETH2);

  private static ClientData onLine(String interfaceId, LeaseOption... leases) {
    return relayed(
        1, "::", hop("::", "fe80::1").option(18, RouteSamples.name(interfaceId)), leases);
  }

  private void assertSkipped(String reason) {
    assertThat(relay.routes()).isEmpty();
    assertThat(relay.table.takeUnreported()).singleElement().asString().contains(reason);
  }

  @Test
  void port_isThatOfTheQueriedLink() {
    relay.table.onAnswer(B, CLIENT, false);

    assertThat(relay.routes()).containsExactly("3fff::/56 via fe80::1 dev eth2");
  }

  @Test
  void port_ofALinkWithSeveral_isThatOfTheLeasedAddress() {
    ClientData client = onLine("olt 1/1/1", PREFIX, lease("2001:db8:a::77", 7_200));
    relay.table.onAnswer(A, client, false);
    relay.table.onAnswer(B, client, false);

    assertThat(relay.routes()).containsExactly("3fff::/56 via fe80::1 dev eth1");
  }

  @Test
  void client_inTheAnswersOfTwoPorts_getsNoRouteAlsoAfterARenewal() {
    relay.table.onAnswer(A, CLIENT, false);
    relay.table.onAnswer(B, CLIENT, false);
    assertSkipped("no link-address, and 2 ports are on the client's link");

    relay.table.onSharedChange(Optional.empty(), CLIENT);
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void client_inTheAnswersOfTwoPorts_getsTheRemainingOneOnlyAfterAnExchange() {
    relay.table.onAnswer(A, CLIENT, false);
    relay.table.onAnswer(B, CLIENT, false);

    relay.table.retain(Set.of(A));
    relay.table.onAnswer(A, CLIENT, false);
    assertThat(relay.routes()).isEmpty();

    relay.now += 60;
    relay.table.onAnswer(A, CLIENT, false);
    assertThat(relay.routes()).containsExactly("3fff::/56 via fe80::1 dev eth1");
  }

  @Test
  void client_onANetworkOfTwoPorts_getsNoRoute() {
    relay = new RoutePipelineFixture(9, ETH1, port("eth2", 2, "2001:db8:a::2/64"));
    relay.table.onAnswer(A, CLIENT, false);

    assertSkipped("2 ports are on the client's link");
  }

  private List<String> routesWith(HostInterface... ports) {
    relay.host = RouteSamples.host(ports);
    relay.table.recompute();
    return relay.routes();
  }

  private static HostInterface down(HostInterface port) {
    return new HostInterface(
        port.name(),
        port.index(),
        port.kind(),
        false,
        Route.MAIN_TABLE,
        List.of(),
        "",
        Ipv6Address.UNSPECIFIED);
  }

  @Test
  void secondPort_thatLeavesTheLink_givesTheRouteBack() {
    HostInterface second = port("new", 3, "2001:db8:a::2/64");
    relay.table.onAnswer(A, CLIENT, false);

    assertThat(routesWith(ETH1, second)).isEmpty();
    assertThat(routesWith(ETH1)).containsExactly("3fff::/56 via fe80::1 dev eth1");

    assertThat(routesWith(ETH1, second)).isEmpty();
    assertThat(routesWith(ETH1, port("new", 3))).hasSize(1);
    assertThat(routesWith(ETH1, down(second))).hasSize(1);
  }

  @Test
  void earlierPort_thatIsDown_keepsTheRouteOffTheOthers() {
    HostInterface second = port("second", 3, "2001:db8:a::2/64");
    HostInterface third = port("third", 4, "2001:db8:a::3/64");
    relay.table.onAnswer(A, CLIENT, false);

    assertThat(routesWith(ETH1, second, third)).isEmpty();
    assertThat(routesWith(down(ETH1), second, third)).isEmpty();
    assertThat(routesWith(down(ETH1), down(second))).isEmpty();
    assertThat(routesWith(down(ETH1), second)).isEmpty();
    assertThat(relay.table.takeUnreported())
        .singleElement()
        .asString()
        .contains("the client may be on eth1, which is down");
    assertThat(routesWith(ETH1)).containsExactly("3fff::/56 via fe80::1 dev eth1");
  }

  private List<String> routesWithoutCarrierOn(String name, HostInterface... ports) {
    relay.host =
        new InterfaceSnapshot(
            new InterfaceListing(List.of(ports), Set.of(name)), relay.host, relay.now);
    relay.table.recompute();
    return relay.routes();
  }

  @Test
  void earlierPort_thatLosesItsAddressWithItsCarrier_hasLeftOnlyWhenTheCarrierReturns() {
    HostInterface second = port("second", 3, "2001:db8:a::2/64");
    HostInterface bare = port("eth1", 1);
    relay.table.onAnswer(A, CLIENT, false);
    assertThat(routesWith(ETH1, second)).isEmpty();

    assertThat(routesWithoutCarrierOn("eth1", bare, second)).isEmpty();
    assertThat(routesWithoutCarrierOn("eth1", bare, second, ETH2)).isEmpty();
    assertThat(routesWithoutCarrierOn("eth2", bare, second, ETH2))
        .containsExactly("3fff::/56 via fe80::1 dev second");
  }

  @Test
  void client_onALinkWithoutAPort_getsNoRoute() {
    relay.table.onAnswer(RouteSamples.link("2001:db8:c::1"), CLIENT, false);

    assertSkipped("no link-address, and no interface of this host is on the client's link");
  }

  @Test
  void interfaceId_thatNamesAnotherPort_givesNoRoute() {
    relay.table.onAnswer(A, onLine("eth2", PREFIX), false);

    assertSkipped("shows interface eth2, but the client's link is on eth1");
  }

  @Test
  void client_thatMovesToAnotherLink_getsThatPortAtOnce() {
    relay.table.onChange(A, CLIENT);
    relay.table.onChange(B, onLine("olt 2/1/1", PREFIX));

    assertThat(relay.routes()).containsExactly("3fff::/56 via fe80::1 dev eth2");
  }

  @Test
  void sharedSubscription_keepsTheRouteAtARenewal_andQueriesAfterAMove() {
    relay.table.onAnswer(A, CLIENT, false);
    relay.table.onSharedChange(Optional.empty(), CLIENT);
    assertThat(relay.routes()).containsExactly("3fff::/56 via fe80::1 dev eth1");
    assertThat(relay.table.takeInconsistent()).isEmpty();

    relay.table.onSharedChange(Optional.empty(), onLine("olt 2/1/1", PREFIX));
    assertThat(relay.table.takeInconsistent()).containsExactly(A);
  }

  @Test
  void sharedSubscription_needsAQuery_unlessAllKnownClientsHaveALinkAddress() {
    ScopeFilter filter = new ScopeFilter(() -> relay.host);
    filter.select(Set.of(A, B));
    assertThat(filter.subjectOfChange(CLIENT)).isEmpty();
    assertThat(filter.takeUnplacedChange()).isTrue();

    filter.learn(A, relayed(2, "::", hop("2001:db8:a::1", "fe80::2"), PREFIX));
    assertThat(filter.subjectOfChange(CLIENT)).isEmpty();
    assertThat(filter.takeUnplacedChange()).isFalse();

    filter.learn(B, CLIENT);
    assertThat(filter.subjectOfChange(CLIENT)).isEmpty();
    assertThat(filter.takeUnplacedChange()).isTrue();
  }
}
