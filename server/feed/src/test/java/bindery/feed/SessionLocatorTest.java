package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Member;
import bindery.log.v1.Feeder;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.v1.CheckFeederResponse.SessionState;
import bindery.v1.FeederConnection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests what a node concludes about a session at another node. */
final class SessionLocatorTest {
  private static SessionState locate(NodeReport.Builder report, long ageMillis) {
    MemberStatus member =
        new MemberStatus(
            new Member("n2", "127.0.0.2:5471"),
            0,
            0,
            ageMillis,
            OptionalLong.empty(),
            false,
            Optional.of(report.build()));
    return new SessionLocator(new SessionRegistry(System::nanoTime), () -> List.of(member))
        .locate("kea1", Feeder.newBuilder().setName("kea-csv").setSession(7).build())
        .state();
  }

  private static NodeReport.Builder open(long session, long silentMillis) {
    return NodeReport.newBuilder()
        .addConnections(
            FeederConnection.newBuilder().setSession(session).setSilentMillis(silentMillis));
  }

  @Test
  void silence_includesTheAgeOfTheReport() {
    assertThat(locate(open(7, 3_000), 1_000)).isEqualTo(SessionState.ACTIVE);
    assertThat(locate(open(7, 3_000), 2_000)).isEqualTo(SessionState.SILENT);
  }

  @Test
  void lostNodeOrFencedStream_saysNothingAboutTheSession() {
    assertThat(locate(open(7, 0), 5_000)).isEqualTo(SessionState.SESSION_STATE_UNSPECIFIED);
    assertThat(locate(open(6, 0), 0)).isEqualTo(SessionState.SESSION_STATE_UNSPECIFIED);
  }

  @Test
  void sessionThatClosedWhileTheReportWasBuilt_isClosed() {
    assertThat(
            locate(open(7, 0).addClosedConnections(FeederConnection.newBuilder().setSession(7)), 0))
        .isEqualTo(SessionState.CLOSED);
  }
}
