package bindery.deploy.kea.lookups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.deploy.kea.FedNode;
import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.kea.lookups.HomeRouter.Action;
import bindery.deploy.kea.lookups.LookupJudge.Round;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.model.HostPort;
import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod.End;
import bindery.v1.LeaseKind;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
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
import java.util.stream.Stream;

/**
 * Lets routers compete for small pools of a real Kea, and judges both feeders with a {@link
 * LookupJudge}. Each seed has a subnet, and all seeds share the processes and the waiting.
 */
final class KeaLookupsRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int SEEDS = 20;
  private static final int ROUNDS = 10;
  private static final int ROUTERS_PER_SUBNET = 5;

  private final KeaServer kea;
  private final List<LookupJudge> judges;
  private final Map<String, HomeRouter> routers = new LinkedHashMap<>();
  private final List<Round> rounds = new ArrayList<>();
  private final Map<String, String> lastHolders = new HashMap<>();
  private int reuses;

  private KeaLookupsRun(KeaServer kea, List<LookupJudge> judges, long firstSeed, int seeds) {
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

  static void run(Testbed testbed, KeaVersion version) throws Exception {
    KeaServer kea = testbed.addKea(config(version, SEEDS));
    kea.start();
    FedNode csv = new FedNode(testbed, "kea-csv");
    FedNode ha = new FedNode(testbed, "kea-ha");
    await().atMost(TIMEOUT).until(() -> csv.resyncs() > 0 && ha.resyncs() > 0);
    try (ServerList csvApi = new ServerList(List.of(HostPort.parse(csv.apiAddress())));
        ServerList haApi = new ServerList(List.of(HostPort.parse(ha.apiAddress())))) {
      End release = version == KeaVersion.SID ? End.RELEASED : End.ENDED;
      List<LookupJudge> judges =
          Stream.of(csvApi, haApi)
              .map(api -> new LookupJudge(new LookupClient(api, TIMEOUT), release))
              .toList();
      new KeaLookupsRun(kea, judges, KeaRunParameters.SEED, SEEDS).play(ha);
    }
  }

  private static KeaConfig config(KeaVersion version, int subnets) throws IOException {
    KeaConfig config =
        new KeaConfig(version)
            .reclaimEvery(0)
            .set("valid-lifetime", 86_400)
            .log("ERROR", "kea-dhcp6")
            .hook("lease_cmds")
            .haHookToFeeder();
    for (int id = 1; id <= subnets; id++) {
      config.subnets(
          new KeaSubnet(id, "2001:db8:%x::/64".formatted(id))
              .addresses("2001:db8:%1$x::10-2001:db8:%1$x::12".formatted(id))
              .prefixes("3fff:%x::/55".formatted(id), 56));
    }
    return version == KeaVersion.SID ? config.set("cache-threshold", 0.0) : config;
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
      // Kea's own timer could reclaim a lease that it is granting again, and so forget the grant.
      if (round % 2 == 1) {
        kea.reclaimExpiredLeases();
      }
    }
    Map<String, Action> deletions = new HashMap<>();
    List<JsonNode> held = heldLeases();
    for (int i = 0; i < held.size(); i += 5) {
      kea.execute("lease6-del", held.get(i).toString());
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
