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

/** What a test of a pair begins with: two Keas in hot-standby, a cluster, and no connector yet. */
abstract class HaPairScene {
  @TempDir Path folder = Path.of("");

  KeaListener first;
  KeaListener second;
  HaScene scene;
  FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    first = new KeaListener();
    second = new KeaListener();
    first.pairWith(second);
    second.pairWith(first);
    be("hot-standby", "hot-standby");
    scene = new HaScene(folder);
    cluster = scene.cluster();
  }

  @AfterEach
  void stop() throws Exception {
    scene.close();
    first.close();
    second.close();
  }

  void be(String ofFirst, String ofSecond) {
    first.be(ofFirst);
    second.be(ofSecond);
  }

  void connect() throws IOException {
    connect(HaScene.SELDOM);
  }

  void connect(Duration reconcileEvery) throws IOException {
    scene.connect(List.of(first.uri(), second.uri()), reconcileEvery, Optional.empty());
  }

  void connectAndReconcile() throws IOException {
    scene.connectAndReconcile(List.of(first.uri(), second.uri()));
  }

  static ObjectNode lease(int number, long ageSeconds) {
    return KeaListener.lease(number).put("cltt", Instant.now().getEpochSecond() - ageSeconds);
  }

  static void hold(KeaListener kea, ObjectNode lease) {
    kea.leases.put(lease.path("ip-address").asText(), lease);
  }
}
