package bindery.deploy.kea.configurations;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.kea.FedNode;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.SystemCommands;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/**
 * Replaces Kea's lease file with an export, and checks that Kea then renews every client's
 * prefixes. One export and one restart serve all generated networks.
 */
final class ExportJudge {
  private final KeaServer kea;
  private final Map<GeneratedClient, List<String>> held = new LinkedHashMap<>();

  /** Makes every client renew, so that it holds what Kea grants with its current configuration. */
  ExportJudge(KeaServer kea, List<GeneratedClient> clients) throws IOException {
    this.kea = kea;
    KeaServer.awaitNextSecond();
    for (GeneratedClient client : clients) {
      held.put(client, prefixes(client.renew(), true));
    }
    assertThat(held.values()).anyMatch(prefixes -> !prefixes.isEmpty());
  }

  /**
   * Reserves prefixes for new clients of each relay, and returns these clients. A modem and a
   * router get a prefix outside all pools, and another two in the pool of another link.
   */
  static List<GeneratedClient> addReservations(GeneratedNetwork network) {
    List<GeneratedClient> clients = new ArrayList<>();
    List<GeneratedSubnet> subnets = network.subnets();
    for (GeneratedRelay relay : network.relays()) {
      GeneratedSubnet foreign =
          subnets.stream().filter(it -> !network.selects(relay, it)).findFirst().orElseThrow();
      for (int kind = 0; kind < 4; kind++) {
        int number = GeneratedClient.PER_RELAY + kind;
        int poolVersion = kind < 2 ? 0xfe : foreign.poolVersion;
        // Only Kea knows which subnet it selects, so each has its own reservation.
        for (int i = 0; i < subnets.size(); i++) {
          String prefix =
              "3fff:%x:%x%02x:%x00::/56"
                  .formatted(foreign.number, poolVersion, 0x80 + i, clients.size());
          subnets.get(i).reservations.put(GeneratedClient.duid(relay, number), prefix);
        }
        clients.add(new GeneratedClient(relay, number));
      }
    }
    return clients;
  }

  /** Returns the differences. The node must have all of Kea's leases. */
  List<String> judge(PackagedProgram program, FedNode node) throws IOException {
    JsonNode original = kea.command("lease6-get-all").at("/arguments/leases");
    kea.process().stop();
    PackagedProgram.CommandResult export =
        program.run(
            "lease",
            "export",
            "--output=kea-csv",
            "--source=kea1",
            "--kea-config=" + kea.configFile(),
            "--server=" + node.apiAddress());
    assertThat(export.exitCode()).as(export.err()).isIn(0, 6);
    SystemCommands.run("find " + kea.leaseDirectory() + " -type f -delete");
    Files.writeString(kea.leaseFile(), export.out());
    kea.start();
    List<String> wrong = new ArrayList<>();
    int judged = 0;
    for (Map.Entry<GeneratedClient, List<String>> client : held.entrySet()) {
      List<DhcpLease> reply = client.getKey().renew();
      List<String> renewed = prefixes(reply, true);
      List<String> withdrawn = prefixes(reply, false);
      // After a renumbering, Kea withholds a reserved /48 whose lease has the old ID. The export
      // repairs that ID, so the client rightly gives up the dynamic prefix that it had instead.
      if (renewed.stream().anyMatch(it -> it.endsWith("/48") && !client.getValue().contains(it))
          && client.getValue().stream().noneMatch(it -> it.endsWith("/48"))) {
        continue;
      }
      for (String prefix : client.getValue()) {
        // A renumbered Kea can lose a lease that it has just renewed. No export can restore that.
        boolean wasInKea =
            leasesAt(prefix, original).stream()
                .anyMatch(
                    lease ->
                        lease.get("duid").asText().replace(":", "").equals(client.getKey().duid()));
        judged += wasInKea ? 1 : 0;
        if (wasInKea && (!renewed.contains(prefix) || withdrawn.contains(prefix))) {
          wrong.add(
              "export: client %s loses %s, and gets %s; Kea had %s, and the export has %s"
                  .formatted(
                      client.getKey().peer(),
                      prefix,
                      renewed,
                      leasesAt(prefix, original),
                      export
                          .out()
                          .lines()
                          .filter(row -> isAt(prefix, row.split(",", 2)[0]))
                          .toList()));
        }
      }
    }
    int granted = held.values().stream().mapToInt(List::size).sum();
    System.out.printf("export: judged %d of %d prefixes%n", judged, granted);
    assertThat(judged).isGreaterThan(granted * 9 / 10);
    return wrong;
  }

  private static List<JsonNode> leasesAt(String prefix, JsonNode leases) {
    return StreamSupport.stream(leases.spliterator(), false)
        .filter(lease -> isAt(prefix, lease.get("ip-address").asText()))
        .toList();
  }

  private static boolean isAt(String prefix, String address) {
    return address.contains(":")
        && prefix.contains(HexFormat.of().formatHex(SimulatedRelayHop.parseAddress(address)));
  }

  private static List<String> prefixes(List<DhcpLease> reply, boolean isValid) {
    return reply.stream()
        .filter(lease -> !lease.isAddress() && (lease.validSeconds() > 0) == isValid)
        .map(DhcpLease::key)
        .toList();
  }
}
