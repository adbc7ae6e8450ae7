package bindery.admin.health;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long after a feeder's stop the data of a real store counts as outdated. */
@Tag("slow")
final class OutdatedDataDetectorTest {
  private static final int SILENT_AFTER_SECONDS = 900;
  private static final int STEP_SECONDS = 30;
  private static final int INFINITE = -1;

  private final OutdatedDataDetector detector = new OutdatedDataDetector();
  private QueryStoreFixture store;
  private boolean isDisconnected = true;
  private long now = NOW;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void grant(int link, int clients, int valid) {
    String name = "link" + link;
    String network = "2001:db8:%x::".formatted(link);
    store.link(name, List.of(network + "/64"), List.of()).finishJobs();
    store.feed(
        IntStream.rangeClosed(1, clients)
            .mapToObj(
                client -> exchange(client, name).addLeases(address(network + client, valid, valid)))
            .toArray(Exchange.Builder[]::new));
  }

  private boolean isOutdated(OutdatedDataDetector judge) {
    SourceReport.Builder source =
        SourceReport.newBuilder().setId(1).setLongRunning(true).setDisconnected(isDisconnected);
    try (StoreView view = store.view()) {
      FeederActivity activity =
          new FeederActivity(NodeReport.newBuilder().addSources(source).build());
      judge.sampleIfStopped(view, activity);
      return judge.isOutdated(view, activity);
    }
  }

  /** Checks every step from the feeder's last item on, also as a restarted node would see it. */
  private void assertOutdatedAfter(int limitSeconds) {
    for (int age = 0; age <= SILENT_AFTER_SECONDS + STEP_SECONDS; age += STEP_SECONDS) {
      assertThat(List.of(isOutdated(detector), isOutdated(new OutdatedDataDetector())))
          .as("after %d s", age)
          .containsOnly(age > limitSeconds);
      now += STEP_SECONDS;
      store.at(now).tick();
    }
  }

  @ParameterizedTest
  @CsvSource({"240, 60", "1200, 300", "86400, 900", "-1, 900"})
  void disconnected_isOutdatedAfterAQuarterOfTheLifetimeOrWhenSilent(int valid, int limitSeconds) {
    grant(1, 5, valid);
    store.heartbeat();

    assertOutdatedAfter(limitSeconds);
  }

  @Test
  void connectedButQuiet_isOutdatedOnlyWhenSilent() {
    grant(1, 5, 240);
    store.heartbeat();
    isDisconnected = false;

    assertOutdatedAfter(SILENT_AFTER_SECONDS);
  }

  @Test
  void stopLongAfterTheLastHeartbeat_countsFromTheStop() {
    grant(1, 5, 1_200);
    store.heartbeat();
    now += 290;
    store.runUntil(now).reportCoverage();

    assertOutdatedAfter(300);
  }

  @Test
  void sourceWithoutHeartbeats_isOutdatedAfterTheSameTime() {
    grant(1, 5, 86_400);

    assertOutdatedAfter(SILENT_AFTER_SECONDS);
  }

  @Test
  void fewShortOrLongLeasesAndManyInfiniteOnes_doNotChangeTheLimit() {
    grant(1, 5, 60);
    grant(2, 20, 1_200);
    grant(3, 5, 86_400);
    grant(4, 50, INFINITE);
    store.heartbeat();

    assertOutdatedAfter(300);
  }

  @ParameterizedTest
  @CsvSource({"60, 40, 150", "6, 4, 150", "500, 11, 150", "500, 10, 900"})
  void minorityOfShortLeases_setsTheLimitIfItIsCommon(int days, int shorts, int limitSeconds) {
    grant(1, days, 86_400);
    grant(2, shorts, 600);
    store.heartbeat();

    assertOutdatedAfter(limitSeconds);
  }

  @Test
  void smallSiteAmongManyLinks_setsTheLimit() {
    grant(1, 12, 600);
    for (int link = 2; link <= 1_000; link++) {
      grant(link, 1, 86_400);
    }
    store.heartbeat();

    assertOutdatedAfter(150);
  }

  @Test
  void shortLeasesOnManyLinks_setTheLimit() {
    for (int link = 1; link <= 300; link++) {
      grant(link, 1, link > 270 ? 240 : 1_200);
    }
    store.heartbeat();

    assertOutdatedAfter(60);
  }

  @Test
  void secondStop_usesOnlyTheLeasesThatAreLiveThen() {
    grant(1, 20, 240);
    grant(2, 5, 2_400);
    store.heartbeat();
    assertOutdatedAfter(60);

    store.heartbeat();
    assertOutdatedAfter(600);
  }
}
