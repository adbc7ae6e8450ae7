package bindery.kea.config;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.wire.DhcpOption;
import bindery.wire.MessageType;
import bindery.wire.RelayHop;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which subnet an exported lease gets. */
final class SubnetFinderTest {
  private static final String CONFIG =
      """
      { "Dhcp6": { "subnet6": [
        { "id": 1, "subnet": "2001:db8:1::/64", "pd-pools": [ { "prefix": "3fff:1::", "prefix-len": 32 } ] },
        { "id": 2, "subnet": "2001:db8:2::/64", "interface-id": "two" },
        { "id": 3, "subnet": "2001:db8:3::/64", "client-class": "modem", "pd-pools": [ { "prefix": "3fff:3::", "prefix-len": 32 } ],
          "relay": { "ip-addresses": [ "2001:db8:9::1" ] } },
        { "id": 4, "subnet": "2001:db8:4::/64", "client-classes": [ "router" ],
          "relay": { "ip-addresses": [ "2001:db8:9::1", "2001:db8:3::1" ] } } ],
        "shared-networks": [
          { "name": "business", "client-class": "business", "interface-id": "five", "subnet6": [
            { "id": 5, "subnet": "2001:db8:5::/64" }, { "id": 6, "subnet": "2001:db8:6::/64" } ] } ] } }
      """;

  /** Parses relays in the form LINK or LINK/INTERFACE-ID, outermost first. */
  private static List<RelayHop> relays(String text) {
    return Stream.of(text.split(" ", -1))
        .filter(hop -> !hop.isEmpty())
        .map(hop -> List.of(hop.split("/", -1)))
        .map(
            parts ->
                new RelayHop(
                    MessageType.RELAY_FORW,
                    0,
                    Ipv6Address.parse(parts.get(0)),
                    Ipv6Address.parse("fe80::1"),
                    parts.stream().skip(1).map(SubnetFinderTest::interfaceId).toList()))
        .toList();
  }

  private static DhcpOption interfaceId(String text) {
    return new DhcpOption(
        OptionCode.INTERFACE_ID, Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          reserved in the pool of another relay,  3fff:1::/56,   2001:db8:2::1,         2,  2
          the same after renumbering,             3fff:1::/56,   2001:db8:2::1,         12, 2
          interface-id hides the link-address,    3fff:1::/56,   2001:db8:1::1/two,     2,  2
          second class of a relay,                3fff:f::/48,   2001:db8:9::1,         4,  4
          unknown class after renumbering,        3fff:f::/48,   2001:db8:9::1,         14, 3
          class rejects the relay address,        3fff:f::/48,   2001:db8:3::1,         3,  3
          class rejects the interface-id,         3fff:f::/48,   2001:db8:1::1/five,    1,  1
          second subnet of a shared network,      3fff:f::/48,   2001:db8:1::1/five,    6,  6
          pool after the classes swapped IDs,     3fff:3::/56,   2001:db8:9::1,         4,  3
          a hook chose the subnet of the pool,    3fff:1::/56,   2001:db8:2::1,         1,  1
          link-local link-address,                3fff:f::/48,   2001:db8:2::1 fe80::2, 12, 2
          interface-id of an outer relay,         3fff:f::/48,   2001:db8:1::1/two ::,  11, 1
          no relay data,                          3fff:1::/56,   '',                    11, 1
          address,                                2001:db8:1::5, 2001:db8:2::1,         2,  1
          """)
  void find_examples(
      String name, String lease, String relays, long formerId, long id, @TempDir Path directory)
      throws Exception {
    SubnetFinder finder =
        SubnetFinder.read(Files.writeString(directory.resolve("kea.conf"), CONFIG), "kea1");
    LeaseKey key =
        lease.contains("/")
            ? LeaseKey.ofPrefix(Ipv6Prefix.parse(lease))
            : LeaseKey.ofAddress(Ipv6Address.parse(lease));

    assertThat(finder.problems()).isEmpty();
    assertThat(finder.find(key, relays(relays), formerId)).as(name).contains(id);
  }
}
