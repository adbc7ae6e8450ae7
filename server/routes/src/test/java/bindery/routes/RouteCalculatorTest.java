package bindery.routes;

import static bindery.routes.RouteSamples.device;
import static bindery.routes.RouteSamples.hop;
import static bindery.routes.RouteSamples.index;
import static bindery.routes.RouteSamples.lease;
import static bindery.routes.RouteSamples.name;
import static bindery.routes.RouteSamples.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceListing;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Route;
import bindery.wire.ClientData;
import bindery.wire.MessageBuilder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the choice of next hop, interface and table. */
final class RouteCalculatorTest {
  private static final String P = "3fff:0:100::/56";
  private static final String LINK = "2001:db8:a::1";
  private static final String UPLINK = "2001:db8:ff::2";
  private static final Duid RELAY_ID = Duid.parse("0003000102005e1000aa");
  private static final HostInterface UP = port("up", 2, UPLINK + "/64");
  private static final HostInterface ONE = port("port1", 11, LINK + "/64");
  private static final HostInterface TWO = port("port2", 12, LINK + "/64");

  private InterfaceSnapshot host = RouteSamples.host(UP, ONE, TWO);
  private OptionalLong table = OptionalLong.empty();
  private Optional<String> only = Optional.empty();
  private long now;
  private List<Ipv6Address> links = List.of();

  /** Returns the route without its prefix, or the reason. */
  private String result(ClientData data) {
    RouteCalculator calculator = new RouteCalculator(RouteSamples.RULES, only, table, () -> host);
    RouteCalculator.Result result =
        (links.isEmpty() ? calculator : calculator.forLinks(links))
            .compute(
                Ipv6Prefix.parse(P),
                9_000,
                ClientLocation.of(data, List.of(RELAY_ID), now),
                List.of(),
                now);
    if (result instanceof RouteCalculator.Undecided undecided) {
      result =
          calculator.decide(
              Ipv6Prefix.parse(P),
              9_000,
              undecided.evidence().nextHop(),
              new PortCheck(undecided.evidence(), false).choice());
    }
    return result instanceof RouteCalculator.Routed routed
        ? routed.route().toString().substring(P.length() + 1)
        : ((RouteCalculator.Skipped) result).reason();
  }

  private String result(String source, MessageBuilder hop) {
    return result(RouteSamples.relayed(1, source, hop, lease(P, 7_200)));
  }

  private String withId(String link, MessageBuilder id) {
    return result(UPLINK, hop(link, "fe80::1").option(18, id));
  }

  @Test
  void sharedAddress_isDecidedByIndexOrName() {
    assertThat(withId(LINK, index(11))).isEqualTo("via fe80::1 dev port1");
    assertThat(withId(LINK, name("port2"))).isEqualTo("via fe80::1 dev port2");
  }

  @Test
  void sharedAddress_withoutAMatchingId_getsNoRoute() {
    assertThat(result(UPLINK, hop(LINK, "fe80::1"))).contains("ambiguous", "no Interface-ID");
    assertThat(withId(LINK, index(13))).contains("matches no interface");
    assertThat(withId(LINK, name("up"))).contains("matches no interface");
    assertThat(withId(LINK, name("port1\nroute flush all"))).contains("matches no interface");
  }

  @Test
  void uniqueAddress_winsOverAnIndexFromBeforeAReboot() {
    host = RouteSamples.host(UP, ONE);
    assertThat(withId(LINK, index(2))).isEqualTo("via fe80::1 dev port1");
  }

  @Test
  void lastInterfaceWithASharedAddress_doesNotGetTheRoutesOfTheOthers() {
    host = new InterfaceSnapshot(new InterfaceListing(List.of(UP, TWO), Set.of()), host, 0);
    assertThat(withId(LINK, index(11))).contains("matches no interface");
    assertThat(withId(LINK, index(12))).isEqualTo("via fe80::1 dev port2");

    host =
        RouteSamples.host(
            UP, device("ppp1", 12, HostInterface.Kind.PPP, Route.MAIN_TABLE, LINK + "/64"));
    assertThat(withId(LINK, name("ppp0"))).contains("matches no interface");
  }

  @Test
  void pppName_thatANewSessionReuses_doesNotGetTheOldLease() {
    host =
        RouteSamples.host(
            UP, device("ppp0", 11, HostInterface.Kind.PPP, Route.MAIN_TABLE, LINK + "/64"));
    assertThat(withId(LINK, name("ppp0"))).isEqualTo("via fe80::1 dev ppp0");

    HostInterface next = device("ppp0", 12, HostInterface.Kind.PPP, Route.MAIN_TABLE, LINK + "/64");
    host = new InterfaceSnapshot(new InterfaceListing(List.of(UP, next), Set.of()), host, 600);
    assertThat(withId(LINK, name("ppp0"))).contains("earlier PPP session");
    now = 601;
    assertThat(withId(LINK, name("ppp0"))).isEqualTo("via fe80::1 dev ppp0");
  }

  @Test
  void unnumberedInterface_isFoundByItsId() {
    host =
        RouteSamples.host(
            UP,
            device("lo", 1, HostInterface.Kind.LOOPBACK, Route.MAIN_TABLE, LINK + "/128"),
            port("port1", 11));
    assertThat(withId("::", name("port1"))).isEqualTo("via fe80::1 dev port1");
    assertThat(withId(LINK, index(11))).isEqualTo("via fe80::1 dev port1");
    assertThat(withId(LINK, index(1))).contains("matches no interface");
  }

  @Test
  void interfaceId_ofAnotherRelay_isNotUsed() {
    assertThat(result("2001:db8:ff::3", hop("2001:db8:a::2", "fe80::1").option(18, index(11))))
        .contains("no single interface");
    assertThat(result("2001:db8:ff::3", hop("::", "fe80::1").option(18, name("port1"))))
        .contains("no interface");
  }

  @Test
  void twoRoutedRelays_eachUsesThePeerThatItSaw() {
    MessageBuilder inner = hop("2001:db8:c::1", "fe80::1");
    MessageBuilder outer = hop("::", "2001:db8:d::2").option(9, inner);
    host = RouteSamples.host(UP, port("down", 3, "2001:db8:d::1/64"));
    assertThat(result(UPLINK, outer)).isEqualTo("via 2001:db8:d::2 dev down");
    assertThat(
            result(
                "2001:db8:ee::1",
                hop("::", "2001:db8:d::2")
                    .option(53, MessageBuilder.options().octets(RELAY_ID.octets().toArray()))
                    .option(9, inner)))
        .isEqualTo("via 2001:db8:d::2 dev down");
    only = Optional.of("down");
    assertThat(result(UPLINK, outer)).isEqualTo("via 2001:db8:d::2 dev down");

    only = Optional.empty();
    host = RouteSamples.host(port("up", 2, "2001:db8:d::2/64"), port("lan", 3, "2001:db8:c::1/64"));
    assertThat(result(UPLINK, outer)).isEqualTo("via fe80::1 dev lan");
  }

  @ParameterizedTest
  @CsvSource({
    "2001:db8:d::2, down, , via 2001:db8:d::2 dev down",
    "2001:db8:d::2, down, down, via 2001:db8:d::2 dev down",
    "2001:db8:d::2, ge-0/0/1, , via 2001:db8:d::2 dev down",
    "2001:db8:d::2, ge-0/0/1, down, via 2001:db8:d::2 dev down",
    "2001:db8:d::2, down, up, 'the relay data shows interface down, not up'",
    "fe80::2, down, , via fe80::2 dev down",
    "fe80::2, down, down, via fe80::2 dev down",
    "2001:db8:ff::3, ge-0/0/1, down, via fe80::1 dev down"
  })
  void secondRelay_withoutLinkAddressOrSource_isFoundByItsPort(
      String peer, String id, @Nullable String device, String expected) {
    host = RouteSamples.host(UP, port("down", 3, "2001:db8:d::1/64"));
    links = List.of(Ipv6Address.parse("2001:db8:c::1"));
    only = Optional.ofNullable(device);

    assertThat(
            result(
                "::",
                hop("::", peer).option(18, name(id)).option(9, hop("2001:db8:c::1", "fe80::1"))))
        .isEqualTo(expected);
  }

  @Test
  void partnerBehindACentralRelay_isNotANextHop() {
    host = RouteSamples.host(UP, ONE);
    MessageBuilder central = hop("::", "2001:db8:ff::3").option(18, name("up"));

    assertThat(result("::", central.option(9, hop("2001:db8:a::2", "fe80::1"))))
        .isEqualTo("via fe80::1 dev port1");
  }

  @Test
  void table_isThatOfTheVrfUnlessOneIsGiven() {
    host = RouteSamples.host(device("port1", 11, HostInterface.Kind.PORT, 10, LINK + "/64"));
    assertThat(result(UPLINK, hop(LINK, "fe80::1"))).isEqualTo("via fe80::1 dev port1 table 10");
    table = OptionalLong.of(77);
    assertThat(result(UPLINK, hop(LINK, "fe80::1"))).isEqualTo("via fe80::1 dev port1 table 77");
  }

  @Test
  void leasedAddress_isTheNextHopOnlyOnOneCertainInterface() {
    ClientData data =
        RouteSamples.direct(
            1, lease("2001:db8:9::5", 60), lease("2001:db8:a::10", 60), lease(P, 60));
    assertThat(result(data)).contains("does not match the network of exactly one interface");
    host = RouteSamples.host(UP, ONE);
    assertThat(result(data)).isEqualTo("via 2001:db8:a::10 dev port1");
  }

  @ParameterizedTest
  @CsvSource({
    "ppp0, fe80::1, fe80::1, via fe80::1 dev ppp0",
    "ppp0, ::, ::, via fe80::1 dev ppp0",
    "ppp0, fe80::2, fe80::3, peer is fe80::2; add Kea's binding-variables",
    "ppp0, fe80::2, fe80::1, that peer is on ppp1",
    "line7, fe80::2, fe80::3, via fe80::1 dev line7"
  })
  void pppSession_getsOnlyTheLeaseOfItsOwnPeer(
      String session, String peer, String otherPeer, String expected) {
    host =
        RouteSamples.host(
            UP,
            RouteSamples.session(session, 11, peer),
            RouteSamples.session("ppp1", 12, otherPeer));

    assertThat(withId(LINK, name(session))).contains(expected);
    assertThat(withId(LINK, index(11))).contains(expected);
  }

  @Test
  void fixedSessionName_identifiesTheSubscriber_butItsIndexDoesNot() {
    host =
        RouteSamples.host(
            UP,
            RouteSamples.session("line7", 11, "fe80::2"),
            RouteSamples.session("ppp1", 12, "fe80::1"));

    assertThat(withId(LINK, name("line7"))).isEqualTo("via fe80::1 dev line7");
    assertThat(withId(LINK, index(11))).contains("that peer is on ppp1");
  }
}
