package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the answers while a server or its feeder has stopped, and after it reports again. */
final class StoppedSourceTest extends ClockTestBase {
  private static final int DAY = 24 * HOUR;
  private static final int TICK = 30;

  private final ClockedServer kea;

  StoppedSourceTest(@TempDir Path directory) {
    super(directory);
    kea = addServer("a");
  }

  @Test
  void outage_leasesAgeOnlyWhileTheClusterRuns_untilTheServerReports() {
    kea.grant(1, 100);
    kea.grant(2, 500);
    kea.grant(3, HOUR);

    pass(600);
    assertThat(lifetimes()).isEqualTo(Map.of(1, 100L, 2, 500L, 3, 3_600L));
    run(120, () -> {});
    assertThat(lifetimes()).isEqualTo(Map.of(2, 380L, 3, 3_480L));
    assertThat(read(StoreView::clocks).isUncertain()).isTrue();

    kea.heartbeat();
    assertThat(lifetimes()).isEqualTo(Map.of(3, 2_880L));
    assertThat(read(StoreView::clocks).isUncertain()).isFalse();
  }

  // The cluster cannot tell whose clock has stepped, so the new lead hides the earlier grants.
  private void stepAheadDuringAnOutage() {
    pass(60);
    kea.advance(DAY);
  }

  @Test
  void serverStoppedWhileAhead_losesItsLead_andNoLifetimeExceedsTheGrant() {
    kea.grant(1, HOUR);
    stepAheadDuringAnOutage();
    kea.grant(2, 600);
    run(120, kea::heartbeat);
    assertThat(lifetimes()).containsOnlyKeys(2);

    run(120, () -> {});
    assertThat(lifetimes()).isEqualTo(Map.of(1, 3_300L, 2, 480L));
    run(480, () -> {});
    assertThat(lifetimes()).containsOnlyKeys(1);
  }

  @Test
  void serverStoppedWhileAhead_losesItsLead_alsoWhileClusterTimeStalls() {
    kea.grant(1, HOUR);
    nodeClock -= 2 * HOUR;
    pass(0);
    kea.advance(DAY);
    kea.grant(2, 600);
    run(120, kea::confirmCoverage);
    kea.grant(3, 600);
    run(60, () -> {});
    assertThat(lifetimes()).containsOnlyKeys(2, 3);

    run(60, () -> {});

    assertThat(lifetimes()).containsOnlyKeys(1, 2, 3);
  }

  @Test
  void retiredSource_neitherExtendsNorWithholdsTheLeasesOfItsSuccessor() {
    kea.grant(1, 300);
    kea.grant(2, HOUR);
    ClockedServer successor = addServer("b");
    successor.takeOver(kea);

    pass(900);
    successor.heartbeat();
    assertThat(lifetimes()).isEqualTo(Map.of(2, 2_700L));

    run(HOUR, successor::heartbeat);
    assertThat(lifetimes()).isEmpty();
    QueryKey address = new QueryKey.ByAddress(Ipv6Address.parse(kea.address(2)));
    assertThat(ask(LeaseQuery.of(1, REQUESTOR, address))).hasValue(Map.of());
  }

  @Test
  void retiredSource_answersByLinkAndByRelayUseTheClockOfEachLease() {
    ClockedServer running = addServer("b");
    for (int host = 1; host <= 20; host++) {
      kea.grant(host, HOUR);
      running.grant(host, HOUR);
    }
    pass(900);
    running.heartbeat();

    Map.of(kea, 3_600L, running, 2_700L)
        .forEach(
            (server, remaining) -> {
              Map<Integer, Long> byRelay =
                  lifetimes(
                      ask(LeaseQuery.of(1, REQUESTOR, new QueryKey.ByRelayId(server.relay()))));
              assertThat(byRelay.values()).hasSize(20).containsOnly(remaining);
              assertThat(lifetimes(byLink(server))).isEqualTo(byRelay);
            });
  }

  @Test
  void clocks_ofOneStateAndReadTime_areDerivedOnce() {
    kea.grant(1, HOUR);

    assertThat(read(StoreView::hasServerClocks)).isTrue();
    assertThat(read(StoreView::clocks)).isSameAs(read(StoreView::clocks));
  }

  @ParameterizedTest(name = "after an outage of {0} s")
  @ValueSource(ints = {0, 600})
  void baseTimeWithoutQuorum_omitsExpiredLeases_andCountsFromTheBaseTime(int outage) {
    kea.grant(1, 100);
    kea.grant(2, 500);
    pass(outage);
    LeaseQuery query = linkQuery(kea).requesting(List.of(100));

    assertThat(lifetimes(ask(query, readPointOfAge(90)))).isEqualTo(Map.of(1, 100L, 2, 500L));
    assertThat(lifetimes(ask(query, readPointOfAge(110)))).isEqualTo(Map.of(2, 500L));
    assertThat(ask(query, readPointOfAge(510))).as("the server may have renewed them").isEmpty();
  }

  @Test
  void baseTimeWithoutQuorum_serverStoppedWhileAhead_losesItsLead() {
    kea.grant(1, HOUR);
    stepAheadDuringAnOutage();
    kea.grant(2, 600);
    LeaseQuery query = linkQuery(kea).requesting(List.of(100));

    assertThat(lifetimes(ask(query, readPointOfAge(0)))).containsOnlyKeys(2);
    assertThat(lifetimes(ask(query, readPointOfAge(120)))).isEqualTo(Map.of(1, 3_540L, 2, 600L));
  }

  private ReadPoint readPointOfAge(int seconds) {
    return new ReadPoint(0, nodeClock * 1_000, -TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void loneRestartedNode_agesTheLeasesFromItsStart() {
    kea.grant(1, 300);
    pass(600);
    AtomicLong uptime = new AtomicLong();
    ReadGate gate =
        new ReadGate(
            () -> CompletableFuture.failedStage(new IllegalStateException("no leader")),
            ReadMode.UNLIMITED,
            store::view,
            Runnable::run,
            () -> TimeUnit.SECONDS.toNanos(uptime.get() - 100),
            () -> (nodeClock + uptime.get()) * 1_000);
    uptime.set(100); // the node's monotonic clock is 0 now
    ReadPoint point = gate.pass(false).toCompletableFuture().join();

    assertThat(lifetimes(ask(linkQuery(kea), point))).isEqualTo(Map.of(1, 200L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportAfterAnOutage_correctsASubscribersLifetimes(boolean staysConnected) {
    kea.grant(1, 300);
    kea.grant(2, HOUR);
    long end = DhcpTime.ofUnixSeconds(nodeClock) + HOUR;
    pass(600);
    run(TICK, () -> {});
    RequestorMirror relay = newRelay();
    assertThat(catchUp(relay)).hasSize(2);
    if (!staysConnected) {
      relay.disconnect();
    }

    kea.heartbeat();
    run(TICK, kea::heartbeat);

    assertThat(catchUp(relay)).containsExactly(end);
    relay.disconnect();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lostLead_returnsTheHiddenLeasesToASubscriber(boolean staysConnected) {
    kea.grant(1, HOUR);
    stepAheadDuringAnOutage();
    kea.grant(2, HOUR);
    run(TICK, () -> {});
    RequestorMirror relay = newRelay();
    assertThat(catchUp(relay)).hasSize(1);
    if (!staysConnected) {
      relay.disconnect();
    }

    run(120, () -> {});

    assertThat(catchUp(relay)).hasSize(2);
    relay.disconnect();
  }

  @Test
  void sourceWithoutHeartbeats_isSilentOnlyWhileItsFeederIsStopped() {
    kea.grant(1, 300);
    run(HOUR, kea::confirmCoverage);
    assertThat(read(StoreView::silentSince)).isEmpty();
    assertThat(lifetimes()).isEmpty();

    kea.grant(2, HOUR);
    run(HOUR / 2, () -> {});
    assertThat(read(StoreView::silentSince)).isPresent();
    assertThat(lifetimes()).containsOnlyKeys(2);
    run(HOUR / 2, () -> {});
    assertThat(byLink(kea)).isEmpty();
  }

  @Test
  void purge_keepsTheLeasesOfAStoppedFeeder() {
    kea.grant(1, 300);

    run((int) read(StoreView::effectiveSettings).getRetainEndedSeconds() + HOUR, () -> {});
    store.finishJobs();

    assertThat(read(view -> view.bindingsOf(Ipv6Address.parse(kea.address(1)))).size())
        .isEqualTo(1);
  }

  @ParameterizedTest(name = "{0} leases omitted, {1} sent")
  @CsvSource({"21, 1, 22", "21, 20, 41", "21, 21, 21", "20, 1, 1"})
  void serverReclaimsWhileAhead_sweepOfMoreThanHalfAnd20IsHeld(
      int omitted, int sent, int remaining) {
    IntStream.range(0, omitted).forEach(host -> kea.grant(host, HOUR));
    kea.advance(DAY);
    IntStream.range(0, sent).forEach(host -> kea.grant(100 + host, HOUR));

    kea.reclaim();
    IntStream.range(0, 2).forEach(phase -> store.step());
    kea.advance(-DAY);
    kea.heartbeat();

    assertThat(lifetimes()).hasSize(remaining);
  }

  private ClockedServer addServer(String name) {
    ClockedServer server = new ClockedServer(store, name, nodeClock);
    servers.add(server);
    store.finishJobs();
    return server;
  }

  /** Lets time pass while the cluster runs, so that it sees no step. */
  private void run(int seconds, Runnable afterEachTick) {
    store.tick();
    for (int time = 0; time < seconds; time += TICK) {
      pass(TICK);
      store.tick();
      afterEachTick.run();
    }
  }

  private RequestorMirror newRelay() {
    return new RequestorMirror(linkQuery(kea).requesting(List.of(100)), QueryScope.ALL);
  }

  /** Returns the ends of the relay's leases once it has every change. */
  private List<Long> catchUp(RequestorMirror relay) {
    long now = DhcpTime.ofUnixSeconds(nodeClock);
    node.active().runPeriodicCheck();
    await().pollInSameThread().until(() -> relay.read(node, now));
    return relay.leases(now).values().stream().map(RequestorMirror.MirroredLease::end).toList();
  }

  private Map<Integer, Long> lifetimes() {
    return lifetimes(byLink(kea));
  }

  private static Map<Integer, Long> lifetimes(Optional<Map<Integer, ClientData>> answer) {
    return answer.orElseThrow(() -> new AssertionError("the query failed")).entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey, each -> each.getValue().leases().get(0).validLifetime()));
  }
}
