package bindery.raft;

import bindery.base.Member;
import bindery.model.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Puts a {@link DroppingProxy} in front of each member of a three-node {@link TestCluster}. */
final class ProxiedCluster implements AutoCloseable {
  private final TestCluster cluster;
  private final Map<String, DroppingProxy> proxies = new HashMap<>();

  ProxiedCluster(Path directory) throws IOException {
    cluster = new TestCluster(directory, 3);
    for (Member member : cluster.members()) {
      proxies.put(member.name(), new DroppingProxy(HostPort.parse(member.address()).port()));
    }
  }

  TestCluster start(Duration electionTimeout) throws IOException {
    return cluster
        .with(
            options ->
                proxy(options.identity().node())
                    .inFrontOf(TestCluster.withElectionTimeout(electionTimeout, options)))
        .startAll();
  }

  DroppingProxy proxy(String node) {
    return Objects.requireNonNull(proxies.get(node), node);
  }

  void forEachProxy(Consumer<DroppingProxy> action) {
    proxies.values().forEach(action);
  }

  @Override
  public void close() throws IOException {
    // The proxies first, or Ratis would wait for the connections that they have blocked.
    try (cluster) {
      for (DroppingProxy proxy : proxies.values()) {
        proxy.close();
      }
    }
  }
}
