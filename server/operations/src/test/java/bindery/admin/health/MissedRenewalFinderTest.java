package bindery.admin.health;

import static bindery.query.QueryStoreFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.BeginSync;
import bindery.log.v1.EndSync;
import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when a source gets the warning {@code no-renewals}. Times are seconds after the first
 * grants. Without a learned timer, a renewal is overdue after 80% of the lifetime and a grace of 60
 * s.
 */
@Tag("slow")
final class MissedRenewalFinderTest {
  private static final int LIFETIME = 600;
  private static final int OVERDUE = 550;
  private static final int STEP = 10;

  private final MissedRenewalFinder finder = new MissedRenewalFinder(this::nanoTime);
  private final NodeReport.Builder report = NodeReport.newBuilder();
  private final QueryStoreFixture store;
  private long now;
  private boolean isCurrent = true;

  MissedRenewalFinderTest(@TempDir Path directory) {
    store = open(directory);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private long nanoTime() {
    return TimeUnit.SECONDS.toNanos(now);
  }

  private QueryStoreFixture open(Path directory) {
    QueryStoreFixture fixture = QueryStoreFixture.open(directory);
    fixture.link("a", List.of("2001:db8:a::/64"), List.of()).finishJobs().heartbeat();
    connect(fixture);
    return fixture;
  }

  private void connect(QueryStoreFixture fixture) {
    try (StoreView view = fixture.view()) {
      Source source = view.sources().get(0);
      report
          .clear()
          .addClusterConnectionsBuilder()
          .setSource(source.getName())
          .setFeeder(source.getFeeders(0).getName())
          .setSession(source.getFeeders(0).getSession());
    }
  }

  private Exchange.Builder exchange(int client, int lifetime) {
    Lease lease = QueryStoreFixture.address("2001:db8:a::" + client, lifetime, lifetime);
    return QueryStoreFixture.exchange(client, "")
        .setCltt(NOW + now)
        .addLeases(lease.toBuilder().setGranted(NOW + now));
  }

  private void grant(int first, int last, int lifetime) {
    store.feed(
        IntStream.rangeClosed(first, last)
            .mapToObj(client -> exchange(client, lifetime))
            .toArray(Exchange.Builder[]::new));
  }

  /** Polls until that time, and returns the warnings that the source then has. */
  private List<SourceWarning> runUntil(long time) {
    while (now < time) {
      now += STEP;
      store.at(NOW + now).heartbeat();
      try (StoreView view = store.view()) {
        report.clearMissedRenewals().putAllMissedRenewals(finder.poll(view, activity(), isCurrent));
      }
    }
    try (StoreView view = store.view()) {
      return SourceDiagnostics.warningsFor(view, activity()).stream()
          .filter(warning -> warning.kind() == SourceWarning.Kind.NO_RENEWALS)
          .toList();
    }
  }

  private FeederActivity activity() {
    return new FeederActivity(report.build());
  }

  @Test
  void twentyOverdueClients_warnUntilTheNextGrant() {
    grant(1, 20, LIFETIME);

    assertThat(runUntil(OVERDUE - STEP)).isEmpty();
    assertThat(runUntil(OVERDUE))
        .singleElement()
        .satisfies(
            warning -> {
              assertThat(warning.cause())
                  .contains("source kea gets no renewals: 20 of 20", "2026-01-01T00:00:00Z")
                  .contains("is down", "outage");
              assertThat(warning.canCostRoutes()).isTrue();
            });

    grant(21, 21, LIFETIME);
    assertThat(runUntil(OVERDUE + STEP)).isEmpty();
  }

  @Test
  void lookups_sayThatLeasesMayBeMissing() {
    grant(1, 20, LIFETIME);
    runUntil(OVERDUE);

    try (StoreView view = store.view()) {
      assertThat(SourceDiagnostics.lookupWarnings(view, activity()))
          .isEqualTo(
              Map.of(
                  "kea",
                  Set.of(
                      "source kea gets no renewals, so this result may lack leases (see bindery"
                          + " status)")));
    }
  }

  @Test
  void nineteenClientsAndInfiniteLeases_neverWarn() {
    grant(1, 19, LIFETIME);
    grant(20, 60, -1);

    assertThat(runUntil(2 * LIFETIME)).isEmpty();
  }

  @Test
  void clientsThatLeftBeforeTheLastGrant_doNotCount() {
    grant(1, 40, LIFETIME);
    runUntil(LIFETIME / 2);
    grant(1, 10, LIFETIME);

    assertThat(runUntil(2 * LIFETIME)).isEmpty();
  }

  @Test
  void learnedTimer_replacesTheAssumedOne() {
    grant(1, 20, LIFETIME);
    runUntil(100);
    grant(1, 20, LIFETIME);
    runUntil(200);
    grant(1, 20, LIFETIME);

    assertThat(runUntil(360)).isEmpty();
    assertThat(runUntil(370)).hasSize(1);
  }

  @Test
  void lateTimerThatTheNodeHasNotSeenYet_doesNotWarn() {
    grant(1, 40, LIFETIME);

    assertThat(runUntil(LIFETIME * 3 / 4)).isEmpty();
  }

  @Test
  void smallSource_isWatchedAmongManyOtherLinks() {
    for (int link = 0; link < 400; link++) {
      store.link("other" + link, List.of("3fff:%x::/64".formatted(link)), List.of());
    }
    store.finishJobs();
    grant(1, 20, LIFETIME);

    assertThat(runUntil(OVERDUE)).hasSize(1);
  }

  @Test
  void learnedLateTimer_doesNotWarnBetweenWaves() {
    grant(1, 20, LIFETIME);
    runUntil(480);
    grant(1, 20, LIFETIME);

    assertThat(runUntil(2 * 480)).isEmpty();
  }

  @Test
  void twoTimers_warnOnlyWhenTheSlowerOneHasPassed() {
    grant(1, 62, LIFETIME);
    runUntil(180);
    grant(1, 40, LIFETIME);
    runUntil(300);
    grant(41, 62, LIFETIME);
    runUntil(360);
    grant(1, 40, LIFETIME);

    assertThat(runUntil(660)).isEmpty();
    assertThat(runUntil(670)).hasSize(1);
  }

  @Test
  void clientThatAsksInALoop_hidesNoLoss() {
    grant(1, 20, LIFETIME);
    while (now < 14 * STEP) {
      runUntil(now + STEP);
      grant(99, 99, LIFETIME);
    }

    assertThat(runUntil(OVERDUE)).hasSize(1);
  }

  @Test
  void clientsThatMovedToAnotherLink_needNotRenewTheirOldLeases() {
    store.link("b", List.of("2001:db8:b::/64"), List.of()).finishJobs();
    grant(1, 40, LIFETIME);
    runUntil(100);
    for (int client = 1; client <= 40; client++) {
      Lease moved = QueryStoreFixture.address("2001:db8:b::" + client, LIFETIME, LIFETIME);
      store.feed(exchange(client, LIFETIME).setLeases(0, moved.toBuilder().setGranted(NOW + now)));
    }

    assertThat(runUntil(100 + OVERDUE - STEP)).isEmpty();
    assertThat(runUntil(100 + OVERDUE)).hasSize(1);
  }

  // The manual's remedy for the leases of a load test.
  @Test
  void oneGrantAfterTheWarning_endsItForGood() {
    grant(1, 1_000, LIFETIME);
    assertThat(runUntil(OVERDUE)).hasSize(1);

    grant(1, 1, LIFETIME);

    assertThat(runUntil(3 * LIFETIME)).isEmpty();
  }

  @Test
  void warning_staysAfterTheMissedLeasesHaveLeftTheStore() {
    grant(1, 20, LIFETIME);
    runUntil(OVERDUE);

    store.send(
        List.of(
            Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build(),
            Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build()));
    store.finishJobs();

    try (StoreView view = store.view()) {
      assertThat(view.sampleLastGrants(List.of(view.sources().get(0).getId()))).isEmpty();
    }
    assertThat(runUntil(LIFETIME)).hasSize(1);
  }

  // The source has no lease on link b, so its sample has only the client's old lease.
  @ParameterizedTest
  @ValueSource(strings = {"2001:db8:a::ffff", "2001:db8:b::1"})
  void clientThatRebindsAtAnotherSource_explainsTheSilence(String address) {
    store.link("b", List.of("2001:db8:b::/64"), List.of()).finishJobs();
    grant(1, 40, LIFETIME);
    assertThat(runUntil(OVERDUE)).hasSize(1);

    Lease other = QueryStoreFixture.address(address, LIFETIME, LIFETIME);
    store
        .beginSync("successor")
        .feedInSync(
            "successor",
            exchange(1, LIFETIME).setLeases(0, other.toBuilder().setGranted(NOW + now)));

    assertThat(runUntil(OVERDUE + STEP)).isEmpty();
    assertThat(runUntil(3 * LIFETIME)).isEmpty();
  }

  @Test
  void grantInTheFuture_hidesNothing() {
    store.feed(
        exchange(99, LIFETIME)
            .setLeases(
                0, exchange(99, LIFETIME).getLeases(0).toBuilder().setGranted(NOW + 86_400)));
    grant(1, 20, LIFETIME);

    assertThat(runUntil(OVERDUE)).hasSize(1);
  }

  @Test
  void disconnectedSource_hasOnlyItsOwnWarning() {
    grant(1, 20, LIFETIME);
    assertThat(runUntil(OVERDUE)).hasSize(1);

    report.clearClusterConnections().addSourcesBuilder().setId(1).setDisconnected(true);
    assertThat(runUntil(OVERDUE + STEP)).isEmpty();
  }

  @Test
  void feederThatReturns_hasTimeToSendItsBacklog() {
    grant(1, 20, LIFETIME);
    report.clearClusterConnections();
    assertThat(runUntil(LIFETIME)).isEmpty();

    connect(store);
    try (StoreView view = store.view()) {
      assertThat(finder.poll(view, activity(), isCurrent)).isEmpty();
    }
    assertThat(runUntil(LIFETIME + STEP)).hasSize(1);
  }

  @Test
  void openResync_delaysTheWarning() {
    grant(1, 20, LIFETIME);
    store.send(List.of(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build()));

    assertThat(runUntil(LIFETIME)).isEmpty();
  }

  @Test
  void nodeThatMayLackUpdates_findsNothing() {
    grant(1, 20, LIFETIME);
    isCurrent = false;

    assertThat(runUntil(LIFETIME)).isEmpty();
  }
}
