package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.GeneratedCases;
import bindery.log.v1.Command;
import bindery.log.v1.RemoveFeeder;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.store.StoreView;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Enumerates clock faults against a real store, and judges the encoded answers by each server's own
 * list of leases. Every answer must succeed and have them all. Once the clocks are steady, it must
 * have no others, and the server's lifetimes. A forward step of only the server's clock shortens no
 * earlier grant.
 */
final class ClockEnumerationTest extends ClockTestBase {
  private static final int INTERVAL = 5;
  // Smaller changes of a clock are followed with a delay.
  private static final int UNSTEADY_TOLERANCE = 45;
  private static final int[] LIFETIMES = {55, 300, 1_800, 2 * HOUR, 48 * HOUR, 2 * YEAR};
  private int hosts;

  enum Wrong {
    NODES,
    SERVER,
    BOTH
  }

  /** A second server always has the right time. The first can be six minutes slow throughout. */
  enum Servers {
    ONE,
    ONE_SLOW,
    TWO
  }

  ClockEnumerationTest(@TempDir Path directory) {
    super(directory);
  }

  static List<Arguments> faults() {
    List<Arguments> faults = new ArrayList<>();
    for (int outage : new int[] {0, 600}) {
      for (Wrong wrong : Wrong.values()) {
        for (int error : new int[] {60, -60, 360, -360, HOUR, -HOUR, YEAR, -YEAR}) {
          for (Servers servers : Servers.values()) {
            faults.add(Arguments.of(outage, wrong, error, servers));
          }
        }
      }
    }
    // Shuffled, so that a partial run has faults of every kind.
    Collections.shuffle(faults, new Random(1));
    return faults.subList(0, Math.min(faults.size(), GeneratedCases.count(faults.size())));
  }

  @ParameterizedTest(name = "outage of {0} s, {1} off by {2} s, servers {3}")
  @MethodSource("faults")
  void wrongClocks_beforeAndAfterTheirCorrection_giveNoShortAnswer(
      int outage, Wrong wrong, int error, Servers kind) {
    servers.add(new ClockedServer(store, "a", nodeClock - (kind == Servers.ONE_SLOW ? 360 : 0)));
    if (kind == Servers.TWO) {
      servers.add(new ClockedServer(store, "b", nodeClock));
    }
    pass(INTERVAL);
    servers.forEach(this::grant);

    pass(outage);
    setClocks(wrong, error, outage > 0);
    settle();

    setClocks(wrong, -error, /* followsOutage= */ false);
    settle();
    assertThat(read(StoreView::clusterTimeMillis)).isEqualTo(nodeClock * 1_000);
  }

  @Test
  void outage_feederDoesNotReturn_extendsOnlyItsOwnLeases() {
    ClockedServer stopped = new ClockedServer(store, "a", nodeClock);
    ClockedServer running = new ClockedServer(store, "b", nodeClock);
    servers.addAll(List.of(stopped, running));
    servers.forEach(this::grant);

    pass(600);
    running.heartbeat();

    assertThat(byLink(stopped).orElseThrow()).hasSize(1 + LIFETIMES.length);
    judge(running, true);
    store.apply(
        Command.newBuilder()
            .setRemoveFeeder(RemoveFeeder.newBuilder().setSource("a").setFeeder("feeder")));
    judge(stopped, true);
  }

  @Test
  void jump_whileARelayIsSubscribed_makesItLoadItsLeasesAgain() {
    ClockedServer server = new ClockedServer(store, "a", nodeClock);
    servers.add(server);
    server.grant(1, HOUR);
    LeaseQuery query = LeaseQuery.byLink(1, REQUESTOR, Ipv6Address.parse(server.address(1)));
    RequestorMirror relay = new RequestorMirror(query.requesting(List.of(100)), QueryScope.ALL);
    relay.expectEnd("a clock has been set");
    try {
      await().pollInSameThread().until(() -> relay.read(node, DhcpTime.ofUnixSeconds(nodeClock)));

      setClocks(Wrong.NODES, 2 * HOUR, /* followsOutage= */ false);
      store.tick();
      await().pollInSameThread().until(() -> relay.read(node, DhcpTime.ofUnixSeconds(nodeClock)));
      server.heartbeat();
      node.active().runPeriodicCheck();
      assertThat(relay.read(node, Long.MAX_VALUE)).isFalse();
      pass(10);
      store.tick();

      long now = DhcpTime.ofUnixSeconds(nodeClock);
      await().pollInSameThread().until(() -> relay.read(node, now));
      assertThat(relay.leases(now).values())
          .extracting(RequestorMirror.MirroredLease::end)
          .containsExactly(now + HOUR - 10);
    } finally {
      relay.disconnect();
    }
  }

  @Test
  void clockAhead_thatNoLeaseShows_expiresNothing() {
    ClockedServer server = new ClockedServer(store, "a", nodeClock);
    server.grant(1, HOUR);

    server.advance(YEAR);
    server.heartbeat();

    assertThat(byLink(server).orElseThrow()).containsOnlyKeys(1);
  }

  @Test
  void jumpThatAServerContradicts_keepsTheLeasesOfAnImport() {
    ClockedServer server = new ClockedServer(store, "a", nodeClock);
    server.grant(1, HOUR);
    store.apply(
        Command.newBuilder()
            .setRemoveFeeder(RemoveFeeder.newBuilder().setSource("a").setFeeder("feeder")));
    servers.add(new ClockedServer(store, "b", nodeClock));

    setClocks(Wrong.NODES, 2 * HOUR, /* followsOutage= */ false);
    servers.get(0).heartbeat();

    assertThat(byLink(server).orElseThrow()).containsOnlyKeys(1);
  }

  @Test
  void serverAlwaysAYearBehind_keepsItsLeasesThroughThePurge() {
    servers.add(new ClockedServer(store, "a", nodeClock - YEAR));

    settle();

    assertThat(byLink(servers.get(0)).orElseThrow()).isNotEmpty();
  }

  private void setClocks(Wrong wrong, int seconds, boolean followsOutage) {
    if (wrong == Wrong.SERVER) {
      servers.get(0).step(seconds, followsOutage);
    } else {
      nodeClock += seconds;
      store.at(nodeClock);
      servers.get(0).advance(wrong == Wrong.BOTH ? seconds : 0);
    }
  }

  private void grant(ClockedServer server) {
    server.grant(0, 2 * HOUR);
    for (int lifetime : LIFETIMES) {
      server.grant(++hosts, lifetime);
    }
  }

  /** Lets two minutes pass, and judges the answers after each kind of event. */
  private void settle() {
    judgeAll(false); // only the read barrier has the new time
    store.finishJobs();
    judgeAll(false);
    for (ClockedServer server : servers) {
      server.heartbeat();
      judgeAll(false);
      grant(server);
      judgeAll(false);
    }
    for (int time = 0; time < 120; time += INTERVAL) {
      pass(INTERVAL);
      servers.forEach(ClockedServer::heartbeat);
    }
    servers.forEach(this::grant);
    store.finishJobs();
    judgeAll(true);
  }

  private void judgeAll(boolean isSteady) {
    servers.forEach(server -> judge(server, isSteady));
  }

  private void judge(ClockedServer server, boolean isSteady) {
    Optional<Map<Integer, ClientData>> byLink = byLink(server);
    assertThat(ask(LeaseQuery.of(1, REQUESTOR, new QueryKey.ByRelayId(server.relay()))))
        .matches(byRelay -> byRelay.equals(byLink) || hosts == 0);
    assertThat(byLink).as("a successful answer").isPresent();
    if (isSteady) {
      assertThat(byLink.map(Map::keySet)).hasValue(server.leases().keySet());
    }
    server
        .leases()
        .forEach(
            (host, grant) -> {
              QueryKey address = new QueryKey.ByAddress(Ipv6Address.parse(server.address(host)));
              for (var answer : List.of(byLink, ask(LeaseQuery.of(1, REQUESTOR, address)))) {
                if (isSteady || server.remaining(grant) > UNSTEADY_TOLERANCE) {
                  ClientData found =
                      answer.orElseThrow(() -> new AssertionError("the query failed")).get(host);
                  if (found == null) {
                    throw new AssertionError(
                        address + " is missing with " + server.remaining(grant) + " s left");
                  }
                  assertThat(found.client()).isEqualTo(QueryStoreFixture.client(grant.client()));
                  if (isSteady) {
                    assertThat(found.leases().get(0).validLifetime())
                        .isEqualTo(Math.min(grant.valid(), server.remaining(grant)));
                  }
                }
              }
            });
  }
}
