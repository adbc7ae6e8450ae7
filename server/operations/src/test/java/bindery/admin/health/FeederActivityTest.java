package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.v1.FeederConnection;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the last contact of a source whose server granted its last lease 35 minutes ago. */
final class FeederActivityTest {
  private static final long NOW = 1_764_000_000_000L;
  private static final long MINUTE = 60_000;
  private static final Source SOURCE =
      Source.newBuilder()
          .setId(1)
          .setName("kea1")
          .setLastItemMillis(NOW - 35 * MINUTE)
          .addFeeders(
              Feeder.newBuilder().setName("a").setSession(7).setLastItemMillis(NOW - 5 * MINUTE))
          .build();

  private static OptionalLong heard(SourceReport.Builder report) {
    return heard(NodeReport.newBuilder().addSources(report.setId(1)));
  }

  private static OptionalLong heard(NodeReport.Builder report) {
    return new FeederActivity(report.build()).heardMillis(SOURCE, NOW);
  }

  @Test
  void heardMillis_connectedFeeder_isZeroUnlessItOnlyWaits() {
    FeederConnection.Builder connection =
        FeederConnection.newBuilder().setSource("kea1").setFeeder("a").setSession(7);

    assertThat(heard(NodeReport.newBuilder().addClusterConnections(connection))).hasValue(0);
    assertThat(heard(NodeReport.newBuilder().addClusterConnections(connection.setWaiting(true))))
        .hasValue(5 * MINUTE);
  }

  @Test
  void heardMillis_stoppedFeeder_isTheLatestContactOfAnyNode() {
    assertThat(heard(SourceReport.newBuilder().setIdleMillis(MINUTE))).hasValue(MINUTE);
    assertThat(
            heard(SourceReport.newBuilder().setIdleMillis(3 * MINUTE).setRelayedIdleMillis(MINUTE)))
        .hasValue(MINUTE);
  }

  @Test
  void heardMillis_withoutANewerReport_isTheStoredContact() {
    assertThat(heard(NodeReport.newBuilder())).hasValue(5 * MINUTE);
    assertThat(heard(SourceReport.newBuilder().setIdleMillis(60 * MINUTE))).hasValue(5 * MINUTE);
  }

  @Test
  void heardMillis_noContact_isEmpty() {
    FeederActivity activity = new FeederActivity(NodeReport.getDefaultInstance());

    assertThat(activity.heardMillis(Source.getDefaultInstance(), NOW)).isEmpty();
  }
}
