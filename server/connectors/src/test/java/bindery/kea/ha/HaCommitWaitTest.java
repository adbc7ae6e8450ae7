package bindery.kea.ha;

import static bindery.kea.ha.FakeKeaHaServer.lease;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.kea.FakeCluster;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.TrackingLimits;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the HA feeder responds before the commit, and what it does afterwards. */
@Tag("slow")
final class HaCommitWaitTest {
  private static final String COMMIT_WAITS = "bindery_kea_commit_waits";

  // A reconciliation queues up to 1,000 items. It would fill a smaller window by itself.
  private static final int WINDOW = 2_000;
  // A reconciliation ends only if it reads leases faster than the test adds them.
  private static final int PAGE_LEASES = 1_000;

  @TempDir private Path directory = Path.of("");
  private FakeKeaHaServer kea;
  private HaFeederFixture fixture;
  private FakeCluster cluster;

  @BeforeEach
  void start() throws IOException {
    kea = new FakeKeaHaServer();
    fixture = new HaFeederFixture(directory);
    cluster = fixture.cluster();
  }

  @AfterEach
  void stop() {
    fixture.close();
    kea.close();
  }

  // The first reconciliation follows the first reading of the configuration.
  private void connect(CommitWait option) throws IOException {
    fixture.connect(kea.uri(), option, new TrackingLimits(99, WINDOW), PAGE_LEASES);
    fixture.awaitNoGap();
  }

  private void grant(ObjectNode lease) throws IOException {
    grantAll(List.of(lease));
  }

  private void grantAll(List<ObjectNode> leases) throws IOException {
    leases.forEach(lease -> kea.leases.put(lease.get("ip-address").asText(), lease));
    fixture.sendUpdate(List.of(), leases);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          AUTO   | [ { "mode": "passive-backup" } ]          | 0
          AUTO   | [ { "wait-backup-ack": false } ]          | 0
          AUTO   | [ { }, { "wait-backup-ack": true } ]      | 1
          AUTO   | [ ]                                       | 1
          AUTO   | refused                                   | 1
          ALWAYS | [ { "wait-backup-ack": false } ]          | 1
          NEVER  | refused                                   | 0
          """)
  void update_waitsForCommit_onlyIfKeaMayNeedIt(CommitWait option, String relationships, int waits)
      throws IOException {
    if (!relationships.equals("refused")) {
      kea.configure(
          "{ \"hooks-libraries\": [ { }, { \"parameters\": { \"high-availability\": %s } } ] }"
              .formatted(relationships));
    }
    connect(option);
    cluster.pauseAcks();

    grant(lease(1));

    assertThat(fixture.metric(COMMIT_WAITS)).isEqualTo(waits);
    // A response that waits for a commit that does not come is late, and opens a gap.
    assertThat(fixture.leaseCount("late")).isEqualTo(waits);
    assertThat(fixture.metric("bindery_kea_gaps")).isEqualTo(1 + waits);
    cluster.resumeAcks();
  }

  @Test
  void earlyResponse_outcomesAreCountedAfterTheCommit() throws IOException {
    connect(CommitWait.NEVER);
    cluster.pauseAcks();
    grant(lease(1));
    fixture.sendUpdate(List.of(), List.of(lease(0xbad)));
    assertThat(fixture.leaseCount("committed")).isZero();
    await().until(() -> fixture.metric("bindery_kea_lag_seconds") > 0);

    cluster.resumeAcks();

    await().until(() -> fixture.leaseCount("rejected") == 1);
    assertThat(fixture.leaseCount("committed")).isEqualTo(1);
    assertThat(fixture.metric("bindery_kea_gaps")).as("only the gap of the start").isEqualTo(1);
  }

  @Test
  void windowOverflow_isRepairedWhileUpdatesContinue() throws IOException {
    connect(CommitWait.NEVER);
    AtomicInteger granted = new AtomicInteger();
    // The numbers start above 0xbad, which the cluster rejects.
    Supplier<ObjectNode> nextLease = () -> lease(0x1000 + granted.incrementAndGet());
    cluster.pauseAcks();
    grantAll(Stream.generate(nextLease).limit(WINDOW).toList());
    grantAll(Stream.generate(nextLease).limit(WINDOW).toList());
    assertThat(fixture.leaseCount("not_taken")).isGreaterThanOrEqualTo(WINDOW);
    assertThat(fixture.metric("bindery_kea_gaps")).isEqualTo(2);

    cluster.resumeAcks();
    await()
        .until(
            () -> {
              grant(nextLease.get());
              return fixture.metric("bindery_kea_gap_seconds") == 0;
            });

    await().untilAsserted(() -> assertThat(cluster.activeLeases()).hasSize(granted.get()));
  }

  @ParameterizedTest
  @CsvSource({"0, 60", "-60, 0"})
  void lag_isTheAgeOfGrantsByKeasClock(int keaAheadSeconds, int lagSeconds) throws IOException {
    kea.setClockAhead(keaAheadSeconds);
    connect(CommitWait.NEVER);
    long start = Instant.now().getEpochSecond();

    grant(lease(1).put("cltt", start - 60));

    await().until(() -> fixture.leaseCount("committed") == 1);
    long elapsed = Instant.now().getEpochSecond() - start;
    assertThat(cluster.highestLagMillis() / 1_000)
        .isBetween(lagSeconds - 1L, lagSeconds + elapsed + 30);
  }

  @Test
  void isResponding_isTrueOnlyWhileTheListenerRuns() throws IOException {
    connect(CommitWait.NEVER);
    KeaHaFeeder feeder = fixture.feeder().feeder();
    assertThat(feeder.isResponding()).isTrue();
    assertThat(fixture.metric("bindery_kea_gaps")).isEqualTo(1);

    fixture.disconnect();

    assertThat(feeder.isResponding()).isFalse();
  }
}
