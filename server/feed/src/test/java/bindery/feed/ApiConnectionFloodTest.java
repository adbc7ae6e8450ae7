package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.grpc.ApiServer;
import bindery.model.HostPort;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a feeder keeps working while the API port is flooded with idle connections. */
final class ApiConnectionFloodTest {
  @Test
  void server_floodedWithIdleConnections_closesTheExcessAndKeepsServing() throws Exception {
    FakeLog log = new FakeLog();
    FeedLimits fewStreams =
        new FeedLimits(256 << 10, 64, 512 << 10, 4, FeedLimits.DEFAULT.retryTimeout());
    int limit = ApiServer.connectionsMax(fewStreams.streamsMax());
    List<Socket> idle = new ArrayList<>();
    try (FeedServerFixture api = FeedServerFixture.start(log, fewStreams);
        RawFeeder earlier = new RawFeeder(api.address()).open("kea1", "earlier", 1)) {
      await().until(earlier::isOpened);
      HostPort address = api.address();
      for (int i = 0; i < limit; i++) {
        idle.add(new Socket(address.host(), address.port()));
      }
      // The last ones are closed at once, before they send anything.
      assertThat(idle.get(limit - 1).getInputStream().read()).isEqualTo(-1);
      assertThat(api.openConnections()).isLessThan(limit);
      earlier.batch(1, FeedItems.items(1, 10));
      await().until(() -> earlier.acks().equals(List.of(10L)));

      for (Socket each : idle) {
        each.close();
      }
      await().until(() -> api.openConnections() == 1);
      try (RawFeeder later = new RawFeeder(api.address()).open("kea1", "later", 1)) {
        await().until(later::isOpened);
      }
    } finally {
      for (Socket each : idle) {
        each.close();
      }
    }
  }
}
