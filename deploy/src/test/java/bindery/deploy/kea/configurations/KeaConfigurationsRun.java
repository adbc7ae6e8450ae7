package bindery.deploy.kea.configurations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.kea.FedNode;
import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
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
 * continues after a difference, to show them all. It ends with an {@link ExportJudge}.
 */
final class KeaConfigurationsRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration TIMEOUT_AFTER_FAILURE = Duration.ofSeconds(8);

  private final KeaServer kea;
  private final List<FedNode> nodes;
  private final List<GeneratedNetwork> networks = new ArrayList<>();
  private final List<GeneratedClient> allClients = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private boolean hasOutdatedLeases;

  private KeaConfigurationsRun(KeaServer kea, List<FedNode> nodes) {
    this.kea = kea;
    this.nodes = nodes;
  }

  static void run(Testbed testbed) throws Exception {
    KeaServer kea = testbed.addKea(config(List.of()));
    kea.start();
    FedNode csv = new FedNode(testbed, "kea-csv");
    FedNode ha = new FedNode(testbed, "kea-ha");
    await().atMost(TIMEOUT).until(() -> csv.resyncs() > 0 && ha.resyncs() > 0);
    KeaConfigurationsRun run = new KeaConfigurationsRun(kea, List.of(csv, ha));
    for (int group = 0; group < KeaRunParameters.CONFIGURATIONS; group++) {
      run.play(group, KeaRunParameters.SEED + group);
    }
    run.judgeExport(testbed, csv);
    assertThat(run.failures).isEmpty();
  }

  private static KeaConfig config(List<GeneratedNetwork> networks) throws IOException {
    KeaConfig config =
        new KeaConfig(KeaVersion.SID)
            .withoutLeaseCache()
            .set("valid-lifetime", 86_400)
            .set(
                "client-classes",
                List.of(
                    Map.of(
                        "name", "routers", "test", "not member('" + GeneratedSubnet.MODEMS + "')")))
            .hook("lease_cmds")
            .haHookToFeeder();
    networks.forEach(network -> network.addTo(config));
    return config;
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
    allClients.addAll(clients);
    kea.reload(config(networks));
    act(network, clients, random);
    judge("seed " + seed + ", start", network, clients);

    network.change(4);
    kea.reload(config(networks));
    // Clients may end the outdated leases at once, but a resync still reads their old rows.
    recordOutdatedLeases(network, new NetworkJudge(kea, network, clients));
    act(network, clients, random);
    NetworkJudge judge = judge("seed " + seed + ", reload", network, clients);
    judgeRoutes("seed " + seed + ", routes", network, judge);

    KeaServer.awaitNextSecond();
    LeaseAdministrator.act(kea, network, random);
    nodes.forEach(KeaConfigurationsRun::resync);
    judge("seed " + seed + ", commands", network, clients);
    act(network, clients, random);
    judge("seed " + seed + ", renewals", network, clients);
  }

  private void judgeExport(Testbed testbed, FedNode node) throws IOException {
    networks.forEach(network -> allClients.addAll(ExportJudge.addReservations(network)));
    kea.reload(config(networks));
    ExportJudge judge = new ExportJudge(kea, allClients);
    resync(node);
    failures.addAll(judge.judge(testbed.program(), node));
  }

  private static void resync(FedNode node) {
    long before = node.resyncs();
    node.feeder().reload();
    await().atMost(TIMEOUT).until(() -> node.resyncs() > before);
  }

  private void act(GeneratedNetwork network, List<GeneratedClient> clients, Random random)
      throws IOException {
    List<String> before = leasesOutsideTheirPools(network);
    KeaServer.awaitNextSecond();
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
    recordOutdatedLeases(network, judge);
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

  private void recordOutdatedLeases(GeneratedNetwork network, NetworkJudge judge) {
    hasOutdatedLeases |= network.hasReusedIds() || judge.uncertainLinks() > 0;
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
      KeaConfig subnets = new KeaConfig(KeaVersion.SID);
      networks.get(networks.size() - 1).addTo(subnets);
      System.out.println(subnets + node.feeder().logTail());
    }
  }
}
