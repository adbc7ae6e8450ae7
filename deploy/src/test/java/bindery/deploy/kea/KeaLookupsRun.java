package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.deploy.judge.LookupJudge;
import bindery.deploy.judge.LookupJudge.Round;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.client.HomeRouter;
import bindery.deploy.testbed.client.HomeRouter.Action;
import bindery.deploy.testbed.client.SubscriberPopulation;
import bindery.deploy.testbed.cluster.FedNode;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.kea.SubscriberNetwork;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.model.HostPort;
import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod.End;
import bindery.v1.LeaseKind;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lets routers compete for small pools of a real Kea, and judges both feeders with a {@link
 * LookupJudge}. Each seed has a subnet, and all seeds share the processes and the waiting.
 *
 * <p>Arguments: {@code DIRECTORY SUITE FIRST-SEED SEEDS}.
 */
final class KeaLookupsRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ROUNDS = 10;
  private static final int ROUTERS_PER_SUBNET = 5;
  private static final String SUBNET =
      """
      { "id": %1$d, "subnet": "2001:db8:%1$x::/64",
        "pools": [ { "pool": "2001:db8:%1$x::10-2001:db8:%1$x::12" } ],
        "pd-pools": [ { "prefix": "3fff:%1$x::", "prefix-len": 55, "delegated-len": 56 } ] }
      """;
  private static final String CONFIG =
      """
      { "Dhcp6": {
        "interfaces-config": { "interfaces": [ "lo/%s" ] },
        "server-id": { "type": "EN", "enterprise-id": 32473, "identifier": "0A0B0C", "persist": false },
        "control-socket": { "socket-type": "unix", "socket-name": "control" },
        "lease-database": { "type": "memfile" },
        "expired-leases-processing": { "reclaim-timer-wait-time": 5 },
        "store-extended-info": true, %s
        "valid-lifetime": 86400,
        "hooks-libraries": [ { "library": "%s/libdhcp_lease_cmds.so" } %s ],
        "subnet6": %s,
        "loggers": [ { "name": "kea-dhcp6", "severity": "ERROR", "output-options": [ { "output": "stdout" } ] } ]
      } }
      """;

  private final KeaProcess kea;
  private final List<LookupJudge> judges;
  private final Map<String, HomeRouter> routers = new LinkedHashMap<>();
  private final List<Round> rounds = new ArrayList<>();
  private final Map<String, String> lastHolders = new HashMap<>();
  private int reuses;

  private KeaLookupsRun(KeaProcess kea, List<LookupJudge> judges, long firstSeed, int seeds) {
    this.kea = kea;
    this.judges = judges;
    for (int subnet = 1; subnet <= seeds; subnet++) {
      Random random = new Random(new SplittableRandom(firstSeed + subnet - 1).nextLong());
      for (int number = 0; number < ROUTERS_PER_SUBNET; number++) {
        HomeRouter router = new HomeRouter(subnet, number, random);
        routers.put(router.duid(), router);
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    KeaVersion version = KeaVersion.of(arguments[1]);
    int seeds = Integer.parseInt(arguments[3]);
    Path home = directory.resolve("kea");
    String config = "--kea-config=" + home.resolve("etc/kea-dhcp6.conf");
    String socket = "--control-socket=" + home.resolve("run/control");
    String leases = home.resolve("var-lib/kea-leases6.csv").toString();
    for (String address : List.of(KeaTestbed.KEA_ADDRESS, DhcpLoadGenerator.relayAddress(0))) {
      SystemCommands.run("ip address add " + address + "/128 dev lo nodad");
    }
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (KeaProcess kea = KeaProcess.onHost(0, version, config(version, seeds), home, Map.of())) {
      kea.start();
      try (FedNode csv =
              new FedNode(
                  program,
                  directory,
                  15_470,
                  List.of("kea-csv", leases, "--follow", socket, config));
          FedNode ha =
              new FedNode(
                  program,
                  directory,
                  15_480,
                  List.of("kea-ha", "--kea=http://127.0.0.1:8005/", socket, config));
          ServerList csvApi = new ServerList(List.of(HostPort.parse(csv.apiAddress())));
          ServerList haApi = new ServerList(List.of(HostPort.parse(ha.apiAddress())))) {
        await().atMost(TIMEOUT).until(() -> csv.resyncs() > 0 && ha.resyncs() > 0);
        End release = version == KeaVersion.SID ? End.RELEASED : End.ENDED;
        List<LookupJudge> judges =
            Stream.of(csvApi, haApi)
                .map(api -> new LookupJudge(new LookupClient(api, TIMEOUT), release))
                .toList();
        new KeaLookupsRun(kea, judges, Long.parseLong(arguments[2]), seeds).play(ha);
        csv.endDrill();
        ha.endDrill();
      }
    }
  }

  private static String config(KeaVersion version, int subnets) throws IOException {
    Path hooks = version.hooksDirectory();
    return CONFIG.formatted(
        KeaTestbed.KEA_ADDRESS,
        version == KeaVersion.SID ? "\"cache-threshold\": 0.0," : "",
        hooks,
        SubscriberNetwork.HA_HOOK.formatted(hooks),
        IntStream.rangeClosed(1, subnets).mapToObj(id -> SUBNET.formatted(id)).toList());
  }

  private void play(FedNode ha) throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Set<String> online =
          heldLeases().stream().map(KeaLookupsRun::duid).collect(Collectors.toSet());
      Map<String, Action> actions = new HashMap<>();
      for (HomeRouter router : routers.values()) {
        actions.put(router.duid(), router.act(online.contains(router.duid())));
      }
      finishRound(actions);
    }
    Map<String, Action> deletions = new HashMap<>();
    List<JsonNode> held = heldLeases();
    for (int i = 0; i < held.size(); i += 5) {
      SubscriberPopulation.require(kea.command("lease6-del", held.get(i).toString()));
      deletions.put(duid(held.get(i)), Action.DELETE);
    }
    ha.feeder().reload(); // Kea sends no update for a command
    finishRound(deletions);
    for (LookupJudge judge : judges) {
      judge.judgePast(rounds);
      System.out.printf(
          "%d reused leases; %d wrong of %s%n", reuses, judge.wrong().size(), judge.counts());
    }
    assertThat(reuses).isPositive();
    assertThat(judges)
        .allSatisfy(
            judge -> {
              assertThat(judge.wrong().stream().limit(5)).isEmpty();
              assertThat(judge.counts().get("second"))
                  .isGreaterThan(judge.counts().getOrDefault("unknown second", 0));
            });
  }

  private List<JsonNode> heldLeases() throws IOException {
    List<JsonNode> leases = new ArrayList<>();
    kea.command("lease6-get-all").at("/arguments/leases").forEach(leases::add);
    leases.removeIf(
        lease -> lease.get("state").asInt() != 0 || lease.get("valid-lft").asLong() == 0);
    return leases;
  }

  private static String duid(JsonNode lease) {
    return lease.get("duid").asText().replace(":", "");
  }

  private void finishRound(Map<String, Action> actions) throws Exception {
    Map<String, FoundLease> leases = new HashMap<>();
    Set<String> withoutRelayData = new HashSet<>();
    for (JsonNode lease : heldLeases()) {
      FoundLease truth = truth(lease);
      leases.put(truth.getLease(), truth);
      if (lease.at("/user-context/ISC").isMissingNode()) {
        withoutRelayData.add(truth.getLease());
      }
      String former = lastHolders.put(truth.getLease(), duid(lease));
      reuses += former == null || former.equals(duid(lease)) ? 0 : 1;
    }
    Round round = new Round(0, actions, leases, withoutRelayData);
    for (LookupJudge judge : judges) {
      await().atMost(TIMEOUT).until(() -> judge.hasCaughtUp(round));
      judge.judgeExport(round);
    }
    long second = Instant.now().getEpochSecond() + 1;
    rounds.add(new Round(second, actions, leases, withoutRelayData));
    // Kea reads a clock that can be a few timer ticks behind.
    await().until(() -> Instant.now().minusMillis(100).getEpochSecond() > second);
  }

  // Kea is trusted only for the holder's DUID and the times.
  private FoundLease truth(JsonNode lease) {
    HomeRouter router = Objects.requireNonNull(routers.get(duid(lease)));
    boolean isPrefix = lease.get("type").asText().equals("IA_PD");
    long cltt = lease.get("cltt").asLong();
    return FoundLease.newBuilder()
        .setKind(isPrefix ? LeaseKind.PREFIX : LeaseKind.ADDRESS)
        .setLease(lease.get("ip-address").asText() + (isPrefix ? "/56" : ""))
        .setHolder(router.identity())
        .setIaid(router.iaid())
        .setCltt(cltt)
        .setPreferredEnd(cltt + lease.get("preferred-lft").asLong())
        .setValidEnd(cltt + lease.get("valid-lft").asLong())
        .addSources("kea1")
        .build();
  }
}
