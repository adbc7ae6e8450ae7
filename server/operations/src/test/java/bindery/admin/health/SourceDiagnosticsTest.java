package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.log.v1.Feeder;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.v1.FeederConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warnings about stored leases without a link, and about the feeders' connections. */
final class SourceDiagnosticsTest {
  private final QueryStoreFixture store;
  private final NodeReport.Builder report = NodeReport.newBuilder();

  SourceDiagnosticsTest(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory);
    putLink();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void putLink() {
    store.link("a", List.of("2001:db8:a::/64"), List.of()).finishJobs();
  }

  private void feed(int leases) {
    store.feed(
        IntStream.rangeClosed(1, leases)
            .mapToObj(
                i ->
                    QueryStoreFixture.exchange(i, "")
                        .addLeases(QueryStoreFixture.address("2001:db8:a::" + i, 600, 600)))
            .toArray(Exchange.Builder[]::new));
  }

  private List<String> causes() {
    try (StoreView view = store.view()) {
      return SourceDiagnostics.warningsFor(view, new FeederActivity(report.build())).stream()
          .map(SourceWarning::cause)
          .toList();
    }
  }

  private List<String> causesAfterSearch() {
    try (StoreView view = store.view()) {
      report.setUnlinked(UnlinkedLeaseFinder.search(view));
    }
    return causes();
  }

  private FeederConnection.Builder connect(String address) {
    try (StoreView view = store.view()) {
      Feeder feeder = view.sources().get(0).getFeeders(0);
      return report
          .addClusterConnectionsBuilder()
          .setSource("kea")
          .setFeeder(feeder.getName())
          .setSession(feeder.getSession())
          .setLongRunning(true)
          .setAddress(address)
          .setNode("n1");
    }
  }

  @Test
  void deletedLink_warnsUntilItsLeasesExpire() {
    feed(2);
    assertThat(causesAfterSearch()).isEmpty();

    store.deleteLink("a").finishJobs();
    assertThat(causesAfterSearch())
        .singleElement()
        .asString()
        .contains("source kea has 2 live leases on unknown links", "2001:db8:a::1");

    store.runUntil(QueryStoreFixture.NOW + 700).tick();
    assertThat(causesAfterSearch()).isEmpty();
  }

  @Test
  void restoredLink_endsTheWarningBeforeTheNextSearch() {
    feed(UnlinkedLeaseFinder.LEASES_MAX + 1);
    store.deleteLink("a").finishJobs();
    assertThat(causesAfterSearch()).singleElement().asString().contains("has at least 1");

    putLink();
    assertThat(causes()).isEmpty();
  }

  @Test
  void disconnectedSource_namesTheLastAddressOfItsFeeder() {
    report.addLastConnections(connect("192.0.2.1").build()).clearClusterConnections();
    try (StoreView view = store.view()) {
      report.addSourcesBuilder().setId(view.sources().get(0).getId()).setDisconnected(true);
    }

    assertThat(causes())
        .singleElement()
        .asString()
        .endsWith("was last connected from 192.0.2.1 (via node n1)");
  }

  private List<String> remediesForUnconfirmed() {
    try (StoreView view = store.view()) {
      return SourceDiagnostics.warningsFor(view, new FeederActivity(report.build())).stream()
          .filter(warning -> warning.kind() == SourceWarning.Kind.UNCONFIRMED)
          .map(SourceWarning::remedy)
          .toList();
    }
  }

  @Test
  void unconfirmedFeeder_mayBeRemovedOnlyIfItIsNotConnected() {
    store.reportCoverage();
    store.runUntil(QueryStoreFixture.NOW + 120).tick();
    assertThat(remediesForUnconfirmed())
        .singleElement()
        .asString()
        .contains("source remove-feeder kea ");

    connect("192.0.2.1");

    assertThat(remediesForUnconfirmed())
        .singleElement()
        .asString()
        .contains("read its log")
        .doesNotContain("remove-feeder");
  }

  @Test
  void heldSweep_firstAdvisesToStopKea() {
    SourceWarning warning =
        SourceWarning.of(
            SourceWarning.Kind.SWEEP_HELD, List.of("kea1"), "", "many", 9, "10 leases");

    assertThat(warning.remedy())
        .startsWith("If Kea has lost its leases, stop Kea now")
        .containsSubsequence("docs/recover.md#give-kea-its-leases-back", "accept-sweep kea1");
  }

  @Test
  void waitingFeeder_warnsWithBothAddressesUntilItTakesOver() {
    FeederConnection.Builder running = connect("192.0.2.1").setInstance(1);
    connect("192.0.2.2").setInstance(2).setSession(0).setWaiting(true);
    assertThat(causes())
        .singleElement()
        .asString()
        .contains("192.0.2.1 (via node n1) is feeding", "192.0.2.2 (via node n1) is waiting");

    running.setInstance(2);
    assertThat(causes()).isEmpty();
  }

  @Test
  void duplicateFeeder_remedy_namesTheFeederToStop() {
    SourceWarning warning =
        SourceWarning.of(SourceWarning.Kind.DUPLICATE_FEEDER, List.of("kea"), "f", "", "f");

    assertThat(warning.withRemovalOfGuest("f.guest-1").remedy())
        .contains("If the guest or waiting feeder is on a copied host, stop that feeder instead")
        .contains("bindery source remove-feeder kea f.guest-1");
  }

  @Test
  void certificateOfALongRunningFeeder_warns30DaysBeforeItExpires() {
    FeederConnection.Builder connection = connect("192.0.2.1");
    connection.setCertificateEndSeconds(QueryStoreFixture.NOW + Duration.ofDays(31).toSeconds());
    assertThat(causes()).isEmpty();

    connection.setCertificateEndSeconds(QueryStoreFixture.NOW + Duration.ofDays(29).toSeconds());
    assertThat(causes())
        .singleElement()
        .asString()
        .contains("expires soon", "192.0.2.1", "2026-01-30");

    connection.setLongRunning(false);
    assertThat(causes()).isEmpty();
  }
}
