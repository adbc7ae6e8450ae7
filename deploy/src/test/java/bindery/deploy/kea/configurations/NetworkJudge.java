package bindery.deploy.kea.configurations;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.kea.FedNode;
import bindery.deploy.kea.configurations.GeneratedRelay.Role;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.router.SocketRequestor;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a node's answers and routes with the leases that Kea has now in a {@link
 * GeneratedNetwork}. Each check returns the differences.
 *
 * <p>A lease must be on the link of the subnet that granted it, if two of its subnet id, its
 * address and its relay still lead there. Otherwise it may be on any link. Its relay must always
 * find it.
 */
final class NetworkJudge {
  private final GeneratedNetwork network;
  private final Map<String, Held> held = new TreeMap<>();

  /**
   * A live lease of Kea.
   *
   * @param line the client that Kea's relay data shows; empty if Kea has dropped that data
   */
  private record Held(
      String duid,
      GeneratedSubnet subnet,
      Optional<GeneratedClient> line,
      boolean hasCertainLink,
      JsonNode json) {}

  NetworkJudge(KeaServer kea, GeneratedNetwork network, List<GeneratedClient> clients)
      throws IOException {
    this.network = network;
    for (JsonNode lease : LeaseAdministrator.leases(kea, network)) {
      if (lease.get("cltt").asLong() + lease.get("valid-lft").asLong()
          > Instant.now().getEpochSecond()) {
        add(lease, clients);
      }
    }
    assertThat(held.values()).anyMatch(lease -> lease.hasCertainLink() && lease.line().isPresent());
  }

  private void add(JsonNode lease, List<GeneratedClient> clients) {
    String address = lease.get("ip-address").asText();
    GeneratedSubnet subnet = network.subnetOf(address).orElseThrow();
    List<String> peers = lease.findValuesAsText("peer");
    Optional<GeneratedClient> line =
        clients.stream().filter(it -> peers.contains(it.peer())).findFirst();
    long witnesses =
        Stream.of(
                lease.get("subnet-id").asLong() == subnet.id,
                subnet.contains(address),
                line.filter(it -> network.selects(it.relay(), subnet)).isPresent())
            .filter(it -> it)
            .count();
    String length = lease.get("type").asText().equals("IA_PD") ? "/" + lease.get("prefix-len") : "";
    held.put(
        DhcpLease.keyOf(address + length),
        new Held(lease.get("duid").asText().replace(":", ""), subnet, line, witnesses >= 2, lease));
  }

  int leases() {
    return held.size();
  }

  long uncertainLinks() {
    return held.values().stream().filter(it -> !it.hasCertainLink()).count();
  }

  List<String> judgeAnswers(FedNode node) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (GeneratedSubnet subnet : network.subnets()) {
      List<GeneratedSubnet> link = network.linkOf(subnet);
      wrong.addAll(
          compare(
              "subnet " + subnet.queryAddress(),
              node.query(byLink(subnet.queryAddress())),
              lease -> Optional.of(lease.duid()).filter(it -> link.contains(lease.subnet())),
              Held::hasCertainLink));
    }
    for (GeneratedRelay relay : network.relays()) {
      Map<String, String> found = new TreeMap<>();
      for (String address : queryAddresses(relay)) {
        found.putAll(node.query(byLink(address)));
      }
      wrong.addAll(
          compare(
              "relay " + relay.linkAddress(),
              found,
              lease -> Optional.of(lease.duid()),
              lease -> isBehind(lease, relay::equals)));
    }
    for (String duid : held.values().stream().map(Held::duid).distinct().toList()) {
      wrong.addAll(
          compare(
              "client " + duid,
              node.query(
                  SocketRequestor.byClient(HexFormat.of().parseHex(duid), new byte[16], true)),
              lease -> Optional.of(lease.duid()).filter(duid::equals),
              lease -> true));
    }
    return wrong;
  }

  private static boolean isBehind(Held lease, Predicate<GeneratedRelay> relays) {
    return lease.line().map(GeneratedClient::relay).filter(relays).isPresent();
  }

  // A port with a borrowed link-address is also queried by its subnets.
  private List<String> queryAddresses(GeneratedRelay relay) {
    return Stream.concat(
            Stream.of(relay.linkAddress()),
            network.subnets().stream()
                .filter(it -> it.interfaceId.equals(relay.device()))
                .map(GeneratedSubnet::queryAddress))
        .toList();
  }

  private static byte[] byLink(String address) {
    return SocketRequestor.byLink(SimulatedRelayHop.parseAddress(address), true);
  }

  /**
   * Judges the routes of all ports together. A partner may need {@code --interface}, so it is left
   * out.
   */
  List<String> judgeRoutes(FedNode node) {
    return judgeRoutes(
        node,
        "routes --dry-run" + linkOptions(relay -> true),
        relay -> true,
        relay -> relay.role() != Role.PARTNER);
  }

  /** Judges the routes of one port. No client of another port may get one. */
  List<String> judgeRoutes(FedNode node, GeneratedRelay first) {
    Predicate<GeneratedRelay> onPort = relay -> relay.port() == first.port();
    String option = " --interface " + first.device();
    List<String> wrong =
        new ArrayList<>(
            judgeRoutes(
                node, "routes --dry-run" + linkOptions(onPort) + option, onPort, relay -> true));
    if (first.role() == Role.DOWNSTREAM) {
      wrong.addAll(
          judgeRoutes(
              node,
              "query link " + first.linkAddress() + " -o routes" + option,
              onPort,
              relay -> true));
    }
    return wrong;
  }

  private List<String> judgeRoutes(
      FedNode node,
      String command,
      Predicate<GeneratedRelay> isRouted,
      Predicate<GeneratedRelay> isJudged) {
    return compare(
        command,
        node.routes(command),
        lease ->
            lease
                .line()
                .filter(it -> isRouted.test(it.relay()))
                .flatMap(it -> it.relay().route(it.peer())),
        lease -> lease.json().get("type").asText().equals("IA_PD") && isBehind(lease, isJudged));
  }

  private String linkOptions(Predicate<GeneratedRelay> relays) {
    return network.relays().stream()
        .filter(relays)
        .filter(it -> it.role() != Role.OTHER_SITE)
        .flatMap(it -> queryAddresses(it).stream())
        .distinct()
        .map(it -> " --link " + it)
        .collect(Collectors.joining());
  }

  private List<String> compare(
      String subject,
      Map<String, String> found,
      Function<Held, Optional<String>> expected,
      Predicate<Held> isJudged) {
    List<String> wrong = new ArrayList<>();
    held.forEach(
        (key, lease) -> {
          String actual = found.getOrDefault(key, "nothing");
          String right = expected.apply(lease).orElse("nothing");
          if (isJudged.test(lease) && !actual.equals(right)) {
            wrong.add(
                "%s: %s has %s (expected %s); subnet id %s, last exchange %+d s, %s"
                    .formatted(
                        subject,
                        lease.json().get("ip-address").asText(),
                        actual,
                        right,
                        lease.json().get("subnet-id"),
                        lease.json().get("cltt").asLong() - Instant.now().getEpochSecond(),
                        lease.line().map(GeneratedClient::relay)));
          }
        });
    found.keySet().stream()
        .filter(key -> !held.containsKey(key))
        .forEach(key -> wrong.add(subject + ": Kea does not have " + key));
    return wrong;
  }
}
