package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Coverage;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which times the HA feeder confirms to the cluster. */
final class HaConfirmationTest {
  @Test
  void restartOfKea_isInNoConfirmedTime(@TempDir Path directory) throws Exception {
    try (FakeKeaHaServer kea = new FakeKeaHaServer();
        HaFeederFixture fixture = new HaFeederFixture(directory)) {
      long start = Instant.now().getEpochSecond();
      fixture.connectAndReconcile(List.of(kea.uri()));
      assertThat(awaitCoverageAfter(fixture, start + 1).getSince()).isGreaterThanOrEqualTo(start);

      long restart = Instant.now().getEpochSecond();
      kea.stop();
      kea.startAgain();

      assertThat(awaitCoverageAfter(fixture, Instant.now().getEpochSecond()).getSince())
          .isGreaterThanOrEqualTo(restart);
    }
  }

  @Test
  void reconciliationAfterGap_isInNoConfirmedTime(@TempDir Path directory) throws Exception {
    try (FakeKeaHaServer kea = new FakeKeaHaServer();
        HaFeederFixture fixture = new HaFeederFixture(directory)) {
      fixture.cluster().pauseAcks();
      fixture.startFeeder(List.of(kea.uri()));

      long resumed = fixture.cluster().resumeAcksAfterResyncBegan();

      assertThat(awaitCoverageAfter(fixture, resumed).getSince()).isGreaterThanOrEqualTo(resumed);
    }
  }

  private static Coverage awaitCoverageAfter(HaFeederFixture fixture, long second) {
    return await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(
            () ->
                fixture.cluster().coverage().stream()
                    .filter(coverage -> coverage.getUntil() > second)
                    .toList(),
            found -> !found.isEmpty())
        .get(0);
  }
}
