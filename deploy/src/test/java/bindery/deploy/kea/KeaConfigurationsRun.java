package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.NetworkJudge;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.client.GeneratedClient;
import bindery.deploy.testbed.client.GeneratedRelay;
import bindery.deploy.testbed.client.SubscriberPopulation;
import bindery.deploy.testbed.cluster.FedNode;
import bindery.deploy.testbed.kea.GeneratedNetwork;
import bindery.deploy.testbed.kea.GeneratedSubnet;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.kea.LeaseAdministrator;
import bindery.deploy.testbed.kea.SubscriberNetwork;
import bindery.deploy.testbed.process.SystemCommands;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs a real Kea with generated configurations, reloads and administrator's commands, and judges
 * both feeders with a {@link NetworkJudge}. Each seed adds a network to the same processes. The run
 * continues after a difference, to show them all.
 *
 * <p>Arguments: {@code DIRECTORY FIRST-SEED SEEDS}.
 */
final class KeaConfigurationsRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration TIMEOUT_AFTER_FAILURE = Duration.ofSeconds(8);
  private static final String CONFIG =
      """
      { "Dhcp6": {
        "interfaces-config": { "interfaces": [ "lo/%s" ] },
        "server-id": { "type": "EN", "enterprise-id": 32473, "identifier": "0A0B0C", "persist": false },
        "control-socket": { "socket-type": "unix", "socket-name": "control" },
        "lease-database": { "type": "memfile" },
        "store-extended-info": true,
        "cache-max-age": 0,
        "valid-lifetime": 86400,
        "client-classes": [ { "name": "routers", "test": "not member('%s')" } ],
        "hooks-libraries": [ { "library": "%s/libdhcp_lease_cmds.so" } %s ],
        "loggers": [ { "name": "kea-dhcp6", "severity": "WARN", "output-options": [ { "output": "stdout" } ] } ]
      } }
      """;

  private final KeaProcess kea;
  private final Path configFile;
  private final List<FedNode> nodes;
  private final List<GeneratedNetwork> networks = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private boolean hasOutdatedLeases;

  private KeaConfigurationsRun(KeaProcess kea, Path configFile, List<FedNode> nodes) {
    this.kea = kea;
    this.configFile = configFile;
    this.nodes = nodes;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Path home = directory.resolve("kea");
    String config = home.resolve("etc/kea-dhcp6.conf").toString();
    String socket = "--control-socket=" + home.resolve("run/control");
    String leases = home.resolve("var-lib/kea-leases6.csv").toString();
    for (String address : List.of(KeaTestbed.KEA_ADDRESS, DhcpLoadGenerator.relayAddress(0))) {
      SystemCommands.run("ip address add " + address + "/128 dev lo nodad");
    }
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (KeaProcess kea = KeaProcess.onHost(0, KeaVersion.SID, config(List.of()), home, Map.of())) {
      kea.start();
      try (FedNode csv =
              new FedNode(
                  program,
                  directory,
                  15_470,
                  List.of("kea-csv", leases, "--follow", socket, "--kea-config", config));
          FedNode ha =
              new FedNode(
                  program,
                  directory,
                  15_480,
                  List.of(
                      "kea-ha",
                      "--kea",
                      "http://127.0.0.1:8005/",
                      socket,
                      "--kea-config",
                      config))) {
        await().atMost(TIMEOUT).until(() -> csv.resyncs() > 0 && ha.resyncs() > 0);
        KeaConfigurationsRun run = new KeaConfigurationsRun(kea, Path.of(config), List.of(csv, ha));
        for (int group = 0; group < Integer.parseInt(arguments[2]); group++) {
          run.play(group, Long.parseLong(arguments[1]) + group);
        }
        assertThat(run.failures).isEmpty();
        csv.endDrill();
        ha.endDrill();
      }
    }
  }

  private static String config(List<GeneratedNetwork> networks) throws IOException {
    Path hooks = KeaVersion.SID.hooksDirectory();
    JsonNode config =
        new ObjectMapper()
            .readTree(
                CONFIG.formatted(
                    KeaTestbed.KEA_ADDRESS,
                    GeneratedSubnet.MODEMS,
                    hooks,
                    SubscriberNetwork.HA_HOOK.formatted(hooks)));
    networks.forEach(network -> network.addTo((ObjectNode) config.get("Dhcp6")));
    return config.toString();
  }

  private void play(int group, long seed) throws Exception {
    // Random gives similar first values for neighboring seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    GeneratedNetwork network = new GeneratedNetwork(group, random);
    networks.add(network);
    List<GeneratedClient> clients =
        network.relays().stream()
            .flatMap(
                relay ->
                    IntStream.range(0, GeneratedClient.PER_RELAY)
                        .mapToObj(number -> new GeneratedClient(relay, number)))
            .toList();
    reload();
    act(network, clients, random);
    judge("seed " + seed + ", start", network, clients);

    network.change(4);
    reload();
    act(network, clients, random);
    NetworkJudge judge = judge("seed " + seed + ", reload", network, clients);
    judgeRoutes("seed " + seed + ", routes", network, judge);

    KeaTruthRun.awaitNextSecond();
    LeaseAdministrator.act(kea, network, random);
    nodes.forEach(KeaConfigurationsRun::resync);
    judge("seed " + seed + ", commands", network, clients);
    act(network, clients, random);
    judge("seed " + seed + ", renewals", network, clients);
  }

  private void reload() throws IOException {
    Path next = Files.writeString(configFile.resolveSibling("next.conf"), config(networks));
    Files.move(next, configFile, StandardCopyOption.ATOMIC_MOVE);
    SubscriberPopulation.require(kea.command("config-reload"));
  }

  private static void resync(FedNode node) {
    long before = node.resyncs();
    node.feeder().reload();
    await().atMost(TIMEOUT).until(() -> node.resyncs() > before);
  }

  private void act(GeneratedNetwork network, List<GeneratedClient> clients, Random random)
      throws IOException {
    List<String> before = leasesOutsideTheirPools(network);
    KeaTruthRun.awaitNextSecond();
    for (GeneratedClient client : clients) {
      client.act(random);
    }
    // Kea deletes such a lease at its client's next exchange, and sends its HA peers no update.
    if (!leasesOutsideTheirPools(network).containsAll(before)) {
      nodes.stream()
          .filter(it -> it.feeder().name().equals("kea-ha"))
          .forEach(KeaConfigurationsRun::resync);
    }
  }

  /**
   * Returns the leases whose pool was removed, or whose subnet id now belongs to another subnet.
   */
  private List<String> leasesOutsideTheirPools(GeneratedNetwork network) throws IOException {
    List<String> found = new ArrayList<>();
    for (JsonNode lease : LeaseAdministrator.leases(kea, network)) {
      String address = lease.get("ip-address").asText();
      GeneratedSubnet subnet = network.subnetOf(address).orElseThrow();
      boolean isFromPool = lease.path("prefix-len").asInt() == GeneratedSubnet.DELEGATED_LENGTH;
      if (lease.get("subnet-id").asLong() != subnet.id
          || (isFromPool && !subnet.contains(address))) {
        found.add(address);
      }
    }
    return found;
  }

  @CanIgnoreReturnValue
  private NetworkJudge judge(String phase, GeneratedNetwork network, List<GeneratedClient> clients)
      throws Exception {
    NetworkJudge judge = new NetworkJudge(kea, network, clients);
    hasOutdatedLeases |= network.hasReusedIds() || judge.uncertainLinks() > 0;
    for (FedNode node : nodes) {
      try {
        await()
            .atMost(failures.isEmpty() ? TIMEOUT : TIMEOUT_AFTER_FAILURE)
            .pollInSameThread()
            .pollDelay(Duration.ofMillis(100))
            .pollInterval(Duration.ofSeconds(1))
            .untilAsserted(() -> assertThat(differences(judge, node)).isEmpty());
      } catch (ConditionTimeoutException e) {
        report(phase, node, differences(judge, node));
      }
    }
    System.out.printf(
        "%s: judged %d leases in %d subnets; %d may be on any link%n",
        phase, judge.leases(), network.subnets().size(), judge.uncertainLinks());
    return judge;
  }

  private List<String> differences(NetworkJudge judge, FedNode node) throws IOException {
    List<String> wrong = new ArrayList<>(judge.judgeAnswers(node));
    // These warnings rightly last for a day after a lease that no longer fits the configuration.
    node.sourceWarnings().stream()
        .filter(
            it ->
                !(hasOutdatedLeases
                    && (it.contains("uses subnet ids") || it.contains("on unknown links"))))
        .forEach(wrong::add);
    return wrong;
  }

  // Each check starts a program, so the nodes take turns with the single ports.
  private void judgeRoutes(String phase, GeneratedNetwork network, NetworkJudge judge) {
    nodes.forEach(node -> report(phase, node, judge.judgeRoutes(node)));
    Set<Integer> ports = new HashSet<>();
    for (GeneratedRelay relay : network.relays()) {
      if (ports.add(relay.port())) {
        FedNode node = nodes.get((ports.size() + networks.size()) % nodes.size());
        report(phase, node, judge.judgeRoutes(node, relay));
      }
    }
  }

  private void report(String phase, FedNode node, List<String> wrong) {
    if (!wrong.isEmpty()) {
      String where = phase + ", " + node.feeder().name() + ": ";
      failures.add(where + wrong.get(0));
      wrong.forEach(line -> System.out.println(where + line));
      System.out.println(subnets(networks.get(networks.size() - 1)) + node.feeder().logTail());
    }
  }

  private static ObjectNode subnets(GeneratedNetwork network) {
    ObjectNode subnets = new ObjectMapper().createObjectNode();
    network.addTo(subnets);
    return subnets;
  }
}
