package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds a Kea lease file to a real node, and tests {@code lease export --output kea-csv}. */
@Tag("slow")
final class KeaExportTest {
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id";

  // The last four prefixes are reserved outside the pools.
  private static final List<String> ROWS =
      List.of(
          HEADER,
          "2001:db8:1::5,00:03:00:01:02:00:00:00:00:01,4294967295,6058967295,1,4294967295,0,4294967295,128,0,0,=a&#x2cb&#x26#x41&#x0a&#xc3&#xa4,02:00:00:00:00:01,0,,1,0,7",
          "2001:db8:1::6,00:03:00:01:02:00:00:00:00:02,2000000000,3764000000,1,0,0,0,128,0,0,,,4,,,,0",
          prefixRow("3fff:3::", 3, 3, "2001:db8:2::1"),
          prefixRow("3fff:f:4::", 4, 1, "2001:db8:1::1"),
          prefixRow("3fff:f:5::", 5, 3, "2001:db8:cc::1"),
          prefixRow("3fff:f:6::", 6, 2, "2001:db8:3::1"),
          prefixRow("3fff:f:7::", 7, 4, "2001:db8:1::1"));

  private static final String CONFIG =
      """
      { "Dhcp6": {
        "subnet6": [
          { "id": 1, "subnet": "2001:db8:1::/64" },
          { "id": 4, "subnet": "2001:db8:4::/64", "interface-id": "p7" } ],
        "shared-networks": [ { "name": "campus", "relay": { "ip-addresses": [ "2001:db8:cc::1" ] }, "subnet6": [
          { "id": 2, "subnet": "2001:db8:2::/64" },
          { "id": 3, "subnet": "2001:db8:3::/64", "pd-pools": [ { "prefix": "3fff:3::", "prefix-len": 32 } ] } ] } ]
      } }
      """;

  private static SingleNodeCluster node;

  @TempDir private Path directory = Path.of("");

  /** Returns the row of client N, whose relay sends the interface-id pN. */
  private static String prefixRow(String prefix, int client, int subnet, String link) {
    String context =
        "{'ISC':{'relays':[{'hop':1,'link':'::','peer':'fe80::2'},{'hop':0,'link':'%s','peer':'fe80::1','options':'0x00120002703%d'}]}}"
            .formatted(link, client);
    return "%s,00:03:00:01:02:00:00:00:00:0%d,2000000000,3764000000,%d,600,2,9,56,0,0,,,0,%s,,,0"
        .formatted(prefix, client, subnet, context.replace('\'', '"').replace(",", "&#x2c"));
  }

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    node = SingleNodeCluster.start(data);
    feed(Files.write(data.resolve("kea1.csv"), ROWS), "kea1");
    feed(
        Files.write(data.resolve("kea2.csv"), List.of(HEADER, prefixRow("3fff:3:8::", 8, 3, "::"))),
        "kea2");
    String put =
        "{'op':'put','client':'00030001020000000009','iaid':1,'prefix':'%s','cltt':%d,'preferred':1,'valid':2000000000}\n"
            .replace('\'', '"');
    String nested =
        put.formatted("3fff:3::/48", 1_764_000_001)
            + put.formatted("3fff:3::/60", 1_764_000_002)
            + put.formatted("3fff:3::/52", 1_764_000_003);
    assertThat(
            CommandRun.with(
                    Map.of(),
                    nested,
                    "feed",
                    "json",
                    "-",
                    "--source=nested",
                    "--server=" + node.apiAddress())
                .exit())
        .isZero();
  }

  private static void feed(Path file, String source) {
    CommandRun run =
        CommandRun.of(
            "feed", "kea-csv", file.toString(), "--source", source, "--server", node.apiAddress());
    assertThat(run.exit()).as(run.err()).isZero();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private CommandRun export(String target, String source, String config) throws IOException {
    Path file = Files.writeString(directory.resolve("kea.conf"), config);
    return CommandRun.of(
        "lease",
        "export",
        target,
        "--output=kea-csv",
        "--source=" + source,
        "--kea-config=" + file,
        "--server=" + node.apiAddress());
  }

  /** Returns the exported subnet IDs in the order of {@link #ROWS}. */
  private String subnetIds(String config) throws IOException {
    return export("-", "kea1", config).lines().stream()
        .skip(1)
        .sorted()
        .map(row -> row.split(",", -1)[4])
        .collect(Collectors.joining(" "));
  }

  @Test
  void sameConfiguration_givesTheRowsOfThatSource() throws IOException {
    CommandRun run = export("-", "kea1", CONFIG);

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.lines()).startsWith(HEADER).containsExactlyInAnyOrderElementsOf(ROWS);
    assertThat(run.err()).contains("exported 7 leases", "fqdn_fwd").doesNotContain("subnet ID");
  }

  @Test
  void renumberedSubnets_giveTheNewIds() throws IOException {
    assertThat(subnetIds(CONFIG.replace("\"id\": ", "\"id\": 1")))
        .isEqualTo("11 11 13 11 12 12 14");
    assertThat(subnetIds(CONFIG.replaceAll("\"id\": \\d,", ""))).isEqualTo("3 3 2 3 1 2 4");
  }

  @Test
  void prefixWithAnotherSubnetId_isListed() throws IOException {
    CommandRun run = export("-", "kea1", CONFIG.replace("\"id\": 4", "\"id\": 14"));

    assertThat(run.exit()).isZero();
    assertThat(run.err())
        .contains(
            "changed the subnet ID of 1 delegated prefix",
            "3fff:f:7::/56 of client 00030001020000000007: from 4 to 14");
  }

  @Test
  void poolOfTwoSubnets_isDecidedByTheRelay() throws IOException {
    String twice =
        CONFIG
            .replace("\"id\": 3", "\"id\": 5")
            .replace(
                "\"id\": 4,",
                "\"id\": 3, \"pd-pools\": [ { \"prefix\": \"3fff:3::\", \"prefix-len\": 40 } ],");

    assertThat(subnetIds(twice)).isEqualTo("1 1 5 1 2 2 3");
  }

  @Test
  void leasesWithoutSubnet_areListedAndOmitted() throws IOException {
    CommandRun run = export("-", "kea1", CONFIG.replace("2001:db8:1::/64", "nonsense"));

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.lines()).hasSize(5);
    assertThat(run.err())
        .contains(
            "subnet nonsense",
            "exported 4 leases",
            "omitted 3 leases",
            "3fff:f:4::/56 of client 00030001020000000004");
  }

  @Test
  void prefixesAtOneAddress_giveOnlyTheNewest() throws IOException {
    CommandRun run = export("-", "nested", CONFIG);

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.lines()).hasSize(2).last().asString().contains(",2,1,52,");
    assertThat(run.err())
        .contains("3fff:3::/48", "3fff:3::/60", "a newer lease has the same address");
  }

  @Test
  void wrongSourceOrConfiguration_createsNoFile() throws IOException {
    String file = directory.resolve("leases").toString();
    Map.of(
            "expected one of: kea1, kea2", export(file, "kea", CONFIG),
            "no lease matches a subnet", export(file, "kea1", "{ \"Dhcp6\": {} }"),
            "expected a kea-dhcp6 configuration", export(file, "kea1", "{ \"Dhcp4\": {} }"))
        .forEach(
            (message, run) -> {
              assertThat(run.exit()).isEqualTo(1);
              assertThat(run.err()).contains(message);
            });
    assertThat(directory).isDirectoryNotContaining("glob:**/leases*");
  }

  @Test
  void otherFormats_ignoreTheVariablesOfAFeederHost() {
    Map<String, String> host =
        Map.of(
            "BINDERY_SERVER",
            node.apiAddress(),
            "BINDERY_SOURCE",
            "kea1",
            "BINDERY_KEA_CONFIG",
            "kea.conf");

    assertThat(CommandRun.with(host, "", "lease", "export", "-o", "json").lines()).hasSize(11);
    assertThat(CommandRun.with(host, "", "lease", "export", "-o", "json", "--source=kea2").lines())
        .hasSize(1);
    assertThat(CommandRun.with(host, "", "lease", "export", "--kea-config=kea.conf").exit())
        .isEqualTo(2);
  }

  @Test
  void missingOption_isAUsageError() {
    CommandRun run =
        CommandRun.of(
            "lease", "export", "-o", "kea-csv", "--source=kea1", "--server=" + node.apiAddress());

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("--kea-config FILE");
  }
}
