package bindery.kea.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeaConfigReaderTest {
  private final Path file;

  KeaConfigReaderTest(@TempDir Path directory) {
    file = directory.resolve("kea.conf");
  }

  private KeaConfigLinks parse(String text) throws Exception {
    Files.writeString(file, text);
    return KeaConfigReader.read(file, "east");
  }

  private List<KeaLink> parseLinks(String text) throws Exception {
    KeaConfigLinks parsed = parse(text);
    assertThat(parsed.problems()).isEmpty();
    return parsed.links();
  }

  private static List<String> prefixesAndIds(KeaConfigLinks parsed) {
    return parsed.links().stream()
        .map(link -> link.name() + " " + link.prefixes() + " " + link.subnetIds())
        .toList();
  }

  @Test
  void read_standaloneSubnet_isALinkNamedBySourceAndId() throws Exception {
    List<KeaLink> links =
        parseLinks(
            """
            { "Dhcp6": { "subnet6": [ {
                "id": 7, "subnet": "2001:db8:a::/64",
                "pd-pools": [ { "prefix": "3fff:a00::", "prefix-len": 32, "delegated-len": 56 } ],
                "relay": { "ip-addresses": [ "2001:db8:a::1", "fe80::7" ] } } ] } }
            """);

    assertThat(links).hasSize(1);
    KeaLink link = links.get(0);
    assertThat(link.name()).isEqualTo("east/7");
    assertThat(link.prefixes()).extracting(Object::toString).containsExactly("2001:db8:a::/64");
    assertThat(link.pools()).extracting(Object::toString).containsExactly("3fff:a00::/32");
    assertThat(link.relays())
        .extracting(Object::toString)
        .containsExactly("2001:db8:a::1", "fe80::7");
    assertThat(link.subnetIds()).containsExactly(7L);
  }

  @Test
  void read_sharedNetwork_isOneLinkWithAllItsSubnets() throws Exception {
    List<KeaLink> links =
        parseLinks(
            """
            { "Dhcp6": { "shared-networks": [ { "name": "metro east",
                "relay": { "ip-address": "fe80::1" },
                "subnet6": [ { "id": 1, "subnet": "2001:db8:c::/64" },
                             { "id": 2, "subnet": "2001:db8:d::/64" } ] } ] } }
            """);

    assertThat(links).singleElement().extracting(KeaLink::name).isEqualTo("metro-east");
    assertThat(links.get(0).prefixes()).hasSize(2);
    assertThat(links.get(0).subnetIds()).containsExactly(1L, 2L);
    assertThat(links.get(0).relays()).extracting(Object::toString).containsExactly("fe80::1");
  }

  @Test
  void read_commentsTrailingCommasAndPlaceholders_areAccepted() throws Exception {
    List<KeaLink> links =
        parseLinks(
            """
            // one
            # two
            /* three
               lines */
            { "Dhcp6": { "subnet6": [
              { "id": 1, "subnet": "2001:db8::/64", "relay": { "ip-addresses": [ "::" ], }, }, ],
            }, }
            """);

    assertThat(links).hasSize(1);
    assertThat(links.get(0).relays()).isEmpty(); // what Kea prints for "no relay"
  }

  @Test
  void read_lenientNumbersAndByteOrderMark_areAccepted() throws Exception {
    List<KeaLink> links =
        parseLinks(
            "\ufeff{ \"Dhcp6\": { \"valid-lifetime\": 07200, \"cache-threshold\": .5,"
                + " \"subnet6\": [ { \"id\": 1, \"subnet\": \"2001:db8:1::/64\" } ] } }");

    assertThat(links).extracting(KeaLink::subnetIds).containsExactly(List.of(1L));
  }

  @Test
  void read_nameNotUtf8_usesFallbackName() throws Exception {
    String text =
        "{ \"Dhcp6\": { \"shared-networks\": [ { \"name\": \"Geb\u00e4ude 7\","
            + " \"subnet6\": [ { \"id\": 7, \"subnet\": \"2001:db8::/64\" } ] } ] } }";
    Files.write(file, text.getBytes(StandardCharsets.UTF_8));
    assertThat(KeaConfigReader.read(file, "east").links())
        .extracting(KeaLink::name)
        .containsExactly("Geb\u00e4ude-7");

    Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
    KeaConfigLinks links = KeaConfigReader.read(file, "east");
    assertThat(links.links()).extracting(KeaLink::name).containsExactly("east/7");
    assertThat(links.problems())
        .singleElement()
        .asString()
        .contains("shared-networks[0].name is not valid UTF-8", "named east/7");
  }

  // Each was checked with kea-dhcp6 -t of Kea 2.2 and 3.0.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'id':1,'subnet':'2001:db8:1::/64'}, /* , */ ,,",
        "{'id':1,,'subnet':'2001:db8:1::/64','comment':',,',,}",
        "{'id':+1,'subnet':'2001:db8:1::/+64','user-context':{'a':1.e1,'b':-.5,'c':1.}}",
        "{'id':1,'subnet':'2001:db8:1::/00064','relay':{'ip-addresses':['fe80::1%lo']}}",
        "{'id':1, /* \001 \f */ // \033\n # a\rb\n 'subnet':'2001:db8:1::%lo/64'}"
      })
  void read_syntaxThatKeaAccepts_isAccepted(String subnets) throws Exception {
    KeaConfigLinks parsed = parseSubnets(subnets);

    assertThat(parsed.problems()).isEmpty();
    assertThat(prefixesAndIds(parsed)).containsExactly("east/1 [2001:db8:1::/64] [1]");
  }

  private KeaConfigLinks parseSubnets(String subnets) throws Exception {
    return parse("{\"Dhcp6\":{\"subnet6\":[" + subnets.replace('\'', '"') + "]}}");
  }

  @Test
  void read_deepUserContext_isAccepted() throws Exception {
    String deep = "[".repeat(1_500) + "]".repeat(1_500);

    assertThat(parseSubnets("{'subnet':'2001:db8::/64','user-context':{'a':" + deep + "}}").links())
        .hasSize(1);
  }

  @Test
  void read_leadingComma_isRefusedAsByKea() {
    assertThatThrownBy(() -> parseSubnets(",{'subnet':'2001:db8::/64'}"))
        .hasMessageContaining("not JSON");
  }

  @Test
  void read_onePrefixWithOtherHostBits_isOneLink() throws Exception {
    List<KeaLink> links =
        parseLinks(
            """
            { "Dhcp6": {
              "subnet6": [ { "id": 1, "subnet": "2001:db8:a::1/64", "interface-id": "v1" },
                           { "id": 2, "subnet": "2001:db8:b::1/64" } ],
              "shared-networks": [ { "name": "both", "interface-id": "v2", "subnet6": [
                { "id": 3, "subnet": "2001:db8:a::2/64" },
                { "id": 4, "subnet": "2001:db8:b::2/64", "interface-id": "" } ] } ] } }
            """);

    assertThat(links).hasSize(1);
    assertThat(links.get(0).subnetIds()).containsExactly(1L, 2L, 3L, 4L);
    assertThat(links.get(0).interfaceIds()).extracting(Bytes::hex).containsExactly("7631", "7632");
  }

  @Test
  void read_notJson_namesTheLine() {
    assertThatThrownBy(() -> parseLinks("{ \"Dhcp6\": {\n  \"subnet6\": [ }"))
        .hasMessageContaining(file + ":2: not JSON");
  }

  @Test
  void read_leaseFile_namesTheCommandForLeases() {
    assertThatThrownBy(() -> parseLinks("address,duid,valid_lifetime,expire\n"))
        .hasMessageContaining(file + ": this is a lease file")
        .hasMessageContaining("bindery feed kea-csv");
  }

  @Test
  void read_duplicateKey_isRefused() {
    assertThatThrownBy(() -> parseLinks("{ \"Dhcp6\": { \"subnet6\": [], \"subnet6\": [] } }"))
        .hasMessageContaining("subnet6");
  }

  @Test
  void read_dhcp4_isRefused() {
    assertThatThrownBy(() -> parseLinks("{ \"Dhcp4\": {} }"))
        .hasMessageContaining("no top-level \"Dhcp6\" object");
  }

  @Test
  void read_hostBitsAndBlanks_areMaskedAsByKea() throws Exception {
    List<KeaLink> links =
        parseLinks(
            """
            { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:c::1/ 64",
                "pd-pools": [ { "prefix": "3fff::1", "prefix-len": 32, "delegated-len": 56 } ] } ] } }
            """);

    assertThat(links.get(0).prefixes())
        .extracting(Object::toString)
        .containsExactly("2001:db8:c::/64");
    assertThat(links.get(0).pools()).extracting(Object::toString).containsExactly("3fff::/32");
  }

  @Test
  void read_subnetsWithoutIds_areNumberedAsByKea() throws Exception {
    assertThat(
            prefixesAndIds(
                parse(
                    """
                    { "Dhcp6": {
                        "subnet6": [ { "subnet": "2001:db8:1::/64" },
                                     { "subnet": "2001:db8:2::/64", "id": 77 },
                                     { "subnet": "2001:db8:3::/64", "id": 0 } ],
                        "shared-networks": [ { "name": "net",
                            "subnet6": [ { "subnet": "2001:db8:4::/64" } ] } ] } }
                    """)))
        .containsExactly(
            "east/2 [2001:db8:1::/64] [2]",
            "east/77 [2001:db8:2::/64] [77]",
            "east/3 [2001:db8:3::/64] [3]",
            "net [2001:db8:4::/64] [1]");
  }

  @Test
  void read_configGetResponse_isAccepted() throws Exception {
    String configuration =
        "{ \"Dhcp6\": { \"config-control\": { \"config-databases\": [ { \"type\": \"mysql\" } ] },"
            + " \"subnet6\": [ { \"id\": 5, \"subnet\": \"2001:db8:5::/64\" } ] } }";
    String response = "{ \"result\": 0, \"arguments\": " + configuration + " }";

    assertThat(parseLinks(response)).hasSize(1);
    assertThat(parseLinks("[ " + response + " ]")).hasSize(1);
    // Kea's response includes the subnets in its database; the file does not.
    assertThat(parse(response).hasConfigBackend()).isFalse();
    assertThat(parse(configuration).hasConfigBackend()).isTrue();
  }

  @Test
  void read_invalidEntries_areReportedAndOthersAreKept() throws Exception {
    KeaConfigLinks parsed =
        parse(
            """
            { "Dhcp6": {
              "subnet6": [ { "id": "1", "subnet": "2001:db8:1::/64" },
                           { "id": 2, "subnet": "2001:db8::1" },
                           { "id": 3, "subnet": "2001:db8:3::/64",
                             "pd-pools": [ { "prefix": "3fff::" },
                                           { "prefix": "3fff:3::", "prefix-len": 48 } ],
                             "relay": { "ip-addresses": [ "10.0.0.1", "fe80::3" ] } },
                           { "id": 4 } ],
              "shared-networks": [ { "subnet6": {} } ] } }
            """);

    assertThat(parsed.problems())
        .anySatisfy(
            problem ->
                assertThat(problem)
                    .startsWith(file + ": subnet 2001:db8:1::/64, Dhcp6.subnet6[0].id is \"1\"")
                    .endsWith("(expected 1..4294967294)"))
        .anySatisfy(
            problem ->
                assertThat(problem)
                    .contains("Dhcp6.subnet6[1].subnet: not an IPv6 prefix: \"2001:db8::1\""))
        .anySatisfy(
            problem ->
                assertThat(problem).contains("Dhcp6.subnet6[2].pd-pools[0]: not an IPv6 prefix"))
        .anySatisfy(
            problem ->
                assertThat(problem)
                    .contains("Dhcp6.subnet6[2].relay.ip-addresses[0]: not an IPv6 address"))
        .anySatisfy(problem -> assertThat(problem).contains("Dhcp6.subnet6[3].subnet is missing"))
        .anySatisfy(
            problem ->
                assertThat(problem).contains("Dhcp6.shared-networks[0].subnet6 is not a list"))
        .anySatisfy(
            problem ->
                assertThat(problem)
                    .contains("Dhcp6.shared-networks[0]: the shared network has no name"))
        .hasSize(7);
    assertThat(prefixesAndIds(parsed)).containsExactly("east/3 [2001:db8:3::/64] [3]");
    assertThat(parsed.links().get(0).pools()).hasSize(1);
    assertThat(parsed.links().get(0).relays()).hasSize(1);
  }

  @Test
  void read_duplicateIdOrPrefix_keepsFirstAndReportsBoth() throws Exception {
    KeaConfigLinks parsed =
        parse(
            """
            { "Dhcp6": { "subnet6": [
                { "id": 5, "subnet": "2001:db8:a::/64" },
                { "id": 5, "subnet": "2001:db8:b::/64" },
                { "id": 6, "subnet": "2001:db8:a::/64" } ] } }
            """);

    assertThat(prefixesAndIds(parsed)).containsExactly("east/5 [2001:db8:a::/64] [5]");
    assertThat(parsed.problems())
        .hasSize(2)
        .anySatisfy(
            problem ->
                assertThat(problem)
                    .contains("Dhcp6.subnet6[1].id is 5, the same as Dhcp6.subnet6[0].id"))
        .anySatisfy(
            problem ->
                assertThat(problem)
                    .contains(
                        "Dhcp6.subnet6[2].subnet is 2001:db8:a::/64, the same as"
                            + " Dhcp6.subnet6[0].subnet"));
  }

  @Test
  void read_utf16_namesTheEncoding() throws Exception {
    Files.writeString(file, "{ \"Dhcp6\": {} }", StandardCharsets.UTF_16);

    assertThatThrownBy(() -> KeaConfigReader.read(file, "east")).hasMessageContaining("UTF-16");
  }
}
