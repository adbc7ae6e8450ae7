package bindery.kea.ha;

import bindery.kea.FakeCluster;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sets up two fake Kea servers in hot-standby and a fake cluster; each test starts the feeder
 * itself.
 */
abstract class HaPairTestBase {
  @TempDir Path directory = Path.of("");

  FakeKeaHaServer first;
  FakeKeaHaServer second;
  HaFeederFixture fixture;
  FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    first = new FakeKeaHaServer();
    second = new FakeKeaHaServer();
    first.pairWith(second);
    second.pairWith(first);
    setStates("hot-standby", "hot-standby");
    fixture = new HaFeederFixture(directory);
    cluster = fixture.cluster();
  }

  @AfterEach
  void stop() throws Exception {
    fixture.close();
    first.close();
    second.close();
  }

  void setStates(String firstState, String secondState) {
    first.setStates(firstState);
    second.setStates(secondState);
  }

  void connect() throws IOException {
    connect(HaFeederFixture.LONG_INTERVAL);
  }

  void connect(Duration reconcileEvery) throws IOException {
    fixture.connect(List.of(first.uri(), second.uri()), reconcileEvery, Optional.empty());
  }

  void connectAndReconcile() throws IOException {
    fixture.connectAndReconcile(List.of(first.uri(), second.uri()));
  }

  static ObjectNode lease(int number, long ageSeconds) {
    return FakeKeaHaServer.lease(number).put("cltt", Instant.now().getEpochSecond() - ageSeconds);
  }

  static void addLease(FakeKeaHaServer kea, ObjectNode lease) {
    kea.leases.put(lease.path("ip-address").asText(), lease);
  }
}
