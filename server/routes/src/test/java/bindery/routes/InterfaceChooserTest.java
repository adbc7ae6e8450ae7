package bindery.routes;

import static bindery.routes.RouteSamples.device;
import static bindery.routes.RouteSamples.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.HostInterface.Kind;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Route;
import bindery.wire.MessageBuilder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each row of the decision table. A link-address {@code a::1} means 2001:db8:a::1. */
final class InterfaceChooserTest {
  private static final InterfaceSnapshot HOST =
      RouteSamples.host(
          device("lo", 1, Kind.LOOPBACK, Route.MAIN_TABLE, "2001:db8:f::a/128"),
          device("dummy0", 2, Kind.DUMMY, Route.MAIN_TABLE, "2001:db8:d::1/64"),
          port("uplink", 3, "2001:db8:e::1/64"),
          port("bare", 4),
          port("office", 5, "2001:db8:a::1/64"),
          port("twin1", 6, "2001:db8:b::1/64"),
          port("twin2", 7, "2001:db8:b::1/64"),
          port("access", 8, "2001:db8:c::2/64"),
          new HostInterface(
              "vrrp",
              9,
              Kind.PORT,
              true,
              Route.MAIN_TABLE,
              List.of(new HostInterface.Address(address("c::1"), 64)),
              "access",
              Ipv6Address.UNSPECIFIED),
          new HostInterface(
              "down",
              10,
              Kind.PORT,
              false,
              Route.MAIN_TABLE,
              List.of(),
              "",
              Ipv6Address.UNSPECIFIED),
          device("member", 11, Kind.MEMBER, Route.MAIN_TABLE),
          device("ppp0", 12, Kind.PPP, Route.MAIN_TABLE, "2001:db8:9::1/64"));

  private static Ipv6Address address(String text) {
    return Ipv6Address.parse("2001:db8:" + text);
  }

  private static InterfaceChooser chooser(String link, String id) {
    MessageBuilder encoded =
        id.matches("\\d+") ? RouteSamples.index(Integer.parseInt(id)) : RouteSamples.name(id);
    ClientLocation.Hop hop =
        new ClientLocation.Hop(
            address(link),
            address(link),
            Ipv6Address.parse("fe80::1"),
            id.equals("-") ? null : Bytes.of(encoded.build()),
            false);
    return new InterfaceChooser(HOST, hop, HOST.hasAddress(hop.link()));
  }

  private static void assertChoice(InterfaceChooser.Choice choice, String expected) {
    if (expected.startsWith("none: ")) {
      assertThat(choice)
          .isInstanceOfSatisfying(
              InterfaceChooser.None.class,
              none ->
                  assertThat(none.reason()).contains(expected.substring(6)).doesNotContain("--"));
    } else {
      assertThat(choice).isEqualTo(new InterfaceChooser.Chosen(expected));
    }
  }

  @ParameterizedTest(name = "row {0}: {1} from {3}")
  @CsvSource({
    "1, bare, f::a, f::a, bare",
    "1, access, f::a, c::3, access",
    "1, bare, 7::1, 7::2, bare",
    "1, bare, f::a f::b, f::b, bare",
    "2, bare, f::a f::b, f::c, none: another relay",
    "2, bare, f::b, f::c, none: another relay",
    "2, bare, f::a 7::1, 7::2, none: another relay",
    "2, bare, 7::1 7::2, 7::3, none: another relay",
    "2, bare, f::a, f::b, none: another relay",
    "2, access, 7::1, f::b, none: another relay"
  })
  void confirm_givenInterface_followsTheTable(
      int row, String device, String queried, String link, String expected) {
    assertChoice(
        chooser(link, "-")
            .confirm(
                device,
                new NamedLinks(
                    Stream.of(queried.split(" ", -1)).map(InterfaceChooserTest::address).toList())),
        expected);
  }

  @ParameterizedTest
  @CsvSource({
    "bare, a::1, office, none: shows interface office",
    "bare, a::1, 5, none: shows interface office",
    "bare, e::1, 5, bare",
    "bare, e::1, -, bare",
    "access, c::1, vrrp, access",
    "office, a::1, member, office"
  })
  void confirm_ownHop_neverContradictsTheRelayData(
      String device, String link, String id, String expected) {
    assertChoice(chooser(link, id).confirm(device, null), expected);
  }

  @ParameterizedTest(name = "row {0}: {1} with Interface-ID {2}")
  @CsvSource({
    "3, a::2, bare, office",
    "3, c::3, -, access",
    "3, b::2, twin1, none: no single interface",
    "3, f::b, bare, none: no interface",
    "4, a::1, -, office",
    "4, b::1, -, none: no Interface-ID",
    "4, d::1, -, none: identifies no interface",
    "5, a::1, down, none: matches no interface",
    "6, a::1, ge-0/0/1, office",
    "6, a::1, 10, office",
    "6, a::1, 11, office",
    "6, b::1, 99, none: matches no interface",
    "6, 9::1, ppp7, none: matches no interface",
    "7, b::1, 7, twin2",
    "7, c::1, vrrp, vrrp",
    "7, d::1, 4, bare",
    "7, f::a, bare, bare",
    "8, e::1, bare, bare",
    "8, e::1, office, office",
    "8, b::1, bare, bare",
    "9, a::1, 3, office",
    "10, e::1, 4, none: the index of bare",
    "11, b::1, 4, none: -l port#INDEX",
    "11, b::1, office, none: matches no interface"
  })
  void choose_followsTheTable(int row, String link, String id, String expected) {
    InterfaceChooser.Choice choice = chooser(link, id).choose(0);
    if (choice instanceof InterfaceChooser.Unverified evidence) {
      PortCheck offline = new PortCheck(evidence, false);
      offline.record(List.of());
      choice = offline.choice();
    }
    assertChoice(choice, expected);
  }

  @ParameterizedTest(name = "Interface-ID {0}, peer {1}")
  @CsvSource({
    "customer1, fe80::1, customer1",
    "customer1, fe80::2, customer1",
    "customer1, fe80::9, customer1",
    "1, fe80::2, none: that peer is on ppp0",
    "1, fe80::9, customer1",
    "ppp0, fe80::2, ppp0",
    "ppp0, fe80::1, none: that peer is on customer1",
    "ppp0, fe80::9, none: peer is fe80::2"
  })
  void pppSession_isCheckedByItsPeer_unlessAFixedNameIdentifiesIt(
      String id, String peer, String expected) {
    InterfaceSnapshot host = RouteSamples.host(session("customer1", 1), session("ppp0", 2));
    MessageBuilder encoded = id.equals("1") ? RouteSamples.index(1) : RouteSamples.name(id);
    ClientLocation.Hop hop =
        new ClientLocation.Hop(
            address("9::1"),
            address("9::1"),
            Ipv6Address.parse(peer),
            Bytes.of(encoded.build()),
            false);

    assertChoice(new InterfaceChooser(host, hop, true).choose(0), expected);
  }

  private static HostInterface session(String name, int index) {
    return new HostInterface(
        name,
        index,
        Kind.PPP,
        true,
        Route.MAIN_TABLE,
        List.of(),
        "",
        Ipv6Address.parse("fe80::" + index));
  }
}
