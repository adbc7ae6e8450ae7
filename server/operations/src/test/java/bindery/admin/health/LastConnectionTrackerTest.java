package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.v1.FeederConnection;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LastConnectionTrackerTest {
  private static final FeederConnection CONNECTION =
      FeederConnection.newBuilder()
          .setSource("kea1")
          .setFeeder("a")
          .setSession(7)
          .setLongRunning(true)
          .setAddress("192.0.2.1")
          .build();

  private final LastConnectionTracker tracker = new LastConnectionTracker();

  private static List<Source> sources(long session) {
    return List.of(
        Source.newBuilder()
            .setName("kea1")
            .addFeeders(Feeder.newBuilder().setName("a").setSession(session))
            .build());
  }

  private List<String> places(List<Source> sources, FeederConnection... connected) {
    return tracker.findDisconnected(sources, List.of(connected)).stream()
        .map(each -> each.getAddress() + " " + each.getNode())
        .toList();
  }

  @Test
  void feederStops_itsAddressStaysUntilALaterSession() {
    tracker.observe("n2", NodeReport.newBuilder().addConnections(CONNECTION).build());
    assertThat(places(sources(7), CONNECTION)).isEmpty();

    tracker.observe("n2", NodeReport.getDefaultInstance());
    assertThat(places(sources(7))).containsExactly("192.0.2.1 n2");
    assertThat(places(sources(8))).isEmpty();
  }

  @Test
  void restartedNode_learnsTheAddressFromAnotherMember() {
    LastConnectionTracker other = new LastConnectionTracker();
    other.observe("n2", NodeReport.newBuilder().addClosedConnections(CONNECTION).build());
    List<FeederConnection> reported = other.findDisconnected(sources(7), List.of());

    tracker.observe("n3", NodeReport.newBuilder().addAllLastConnections(reported).build());

    assertThat(places(sources(7))).containsExactly("192.0.2.1 n2");
  }

  @Test
  void importsAndRemovedSources_haveNoAddress() {
    tracker.observe(
        "n1",
        NodeReport.newBuilder()
            .addConnections(CONNECTION.toBuilder().setLongRunning(false))
            .build());
    assertThat(places(sources(7))).isEmpty();

    tracker.observe("n1", NodeReport.newBuilder().addConnections(CONNECTION).build());
    assertThat(places(List.of())).isEmpty();
  }
}
