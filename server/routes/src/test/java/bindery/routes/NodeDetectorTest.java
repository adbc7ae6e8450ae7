package bindery.routes;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.client.Requestor;
import bindery.model.Duid;
import bindery.wire.ServerMessage;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests to which servers a relay pipelines its queries. */
final class NodeDetectorTest {
  private static final Duid CLUSTER = Duid.parse("000300010a01");
  private static final Duid KEA = Duid.parse("000300010a02");
  private static final RelayScope SCOPE =
      new RelayScope(Duid.parse("000300010a03"), List.of(), List.of());

  private final NodeDetector detector = new NodeDetector();

  private int depthAfter(Duid server, boolean wantsBaseTime, Status status) {
    OptionalLong baseTime =
        wantsBaseTime && server.equals(CLUSTER) ? OptionalLong.of(1) : OptionalLong.empty();
    return detector.outstandingMax(
        SCOPE.query(RouteSamples.link("2001:db8:a::1"), wantsBaseTime),
        new ServerMessage.Reply(
            0, server, status, baseTime, true, Optional.empty(), Optional.empty()));
  }

  @Test
  void withBaseTime_onlyANodeGetsPipelinedQueries() {
    assertThat(depthAfter(CLUSTER, true, Status.SUCCESS)).isEqualTo(Requestor.BATCH_MAX);
    assertThat(depthAfter(KEA, true, Status.SUCCESS)).isOne();
  }

  @Test
  void withoutBaseTime_aNodeIsKnownFromItsRefusal() {
    assertThat(depthAfter(CLUSTER, true, new Status(StatusCode.QUERY_TERMINATED, "no quorum")))
        .isOne();
    assertThat(depthAfter(KEA, false, Status.SUCCESS)).isOne();
    assertThat(depthAfter(CLUSTER, false, Status.SUCCESS)).isEqualTo(Requestor.BATCH_MAX);
  }
}
