package bindery.deploy.distribution;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts a node with only command-line flags, and without the build's JVM options for tests. */
final class NodeStartup {
  private NodeStartup() {}

  /** Runs a node with its data in the directory until it is ready or exits. */
  static void run(PackagedProgram program, Path directory, Path log, String javaOptions) {
    List<String> arguments = new ArrayList<>(List.of("node", "--data", directory + "/data"));
    int port = Ports.freeBase();
    for (String listener : List.of("leasequery", "api", "raft", "http")) {
      arguments.add("--" + listener + "-listen=127.0.0.1:" + ++port);
    }
    var environment = Map.of("BINDERY_JAVA_OPTS", javaOptions, "LC_ALL", "C.UTF-8");
    try (var node = program.start(log, environment, arguments.toArray(String[]::new))) {
      await()
          .atMost(Cluster.TIMEOUT)
          .until(() -> !node.isAlive() || node.log().contains("event=ready"));
    }
  }
}
