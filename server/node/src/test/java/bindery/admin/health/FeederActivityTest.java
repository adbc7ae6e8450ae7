package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which combinations of sources mean that the cluster is no longer being fed. */
final class FeederActivityTest {
  private static final Source IMPORT = Source.newBuilder().setId(1).build();
  private static final Source RUNNING = Source.newBuilder().setId(2).setLongRunning(true).build();
  private static final Source SILENT = Source.newBuilder().setId(3).setFollows(true).build();
  private static final Source DISCONNECTED = Source.newBuilder().setId(4).build();

  private static boolean haveAllStopped(Source... sources) {
    SourceReport.Builder report =
        SourceReport.newBuilder()
            .setId(DISCONNECTED.getId())
            .setLongRunning(true)
            .setDisconnected(true);
    return new FeederActivity(NodeReport.newBuilder().addSources(report).build())
        .haveAllStopped(List.of(sources), SILENT::equals);
  }

  @Test
  void haveAllStopped_withoutLongRunningSources_isFalse() {
    assertThat(haveAllStopped()).isFalse();
    assertThat(haveAllStopped(IMPORT)).isFalse();
  }

  @Test
  void haveAllStopped_withOneRunningSource_isFalse() {
    assertThat(haveAllStopped(SILENT, RUNNING, DISCONNECTED)).isFalse();
  }

  @Test
  void haveAllStopped_allSilentOrDisconnected_isTrueAlsoBesideAnImport() {
    assertThat(haveAllStopped(SILENT)).isTrue();
    assertThat(haveAllStopped(DISCONNECTED)).isTrue();
    assertThat(haveAllStopped(IMPORT, SILENT, DISCONNECTED)).isTrue();
  }
}
