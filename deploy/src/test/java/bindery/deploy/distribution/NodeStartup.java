package bindery.deploy.distribution;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** Starts a node with only command-line flags, and without the build's JVM options for tests. */
final class NodeStartup {
  private NodeStartup() {}

  /** Runs a node with its data in the directory until it is ready or exits. */
  static void run(PackagedProgram program, Path directory, Path log, String javaOptions) {
    run(List.of(), program, directory, log, javaOptions);
  }

  /** Runs the node through a wrapper command, such as {@code setpriv}. */
  static void run(
      List<String> wrapper, PackagedProgram program, Path directory, Path log, String javaOptions) {
    run(wrapper, program, directory, log, javaOptions, pid -> {});
  }

  /** Passes the node's process ID to a check before it stops the node. */
  static void run(
      List<String> wrapper,
      PackagedProgram program,
      Path directory,
      Path log,
      String javaOptions,
      LongConsumer check) {
    List<String> arguments = new ArrayList<>(List.of("node", "--data", directory + "/data"));
    Node.permitBootstrap(directory.resolve("data"));
    int port = Ports.freeBase();
    for (String listener : List.of("leasequery", "api", "raft", "http")) {
      arguments.add("--" + listener + "-listen=127.0.0.1:" + ++port);
    }
    var environment = Map.of("BINDERY_JAVA_OPTS", javaOptions, "LC_ALL", "C.UTF-8");
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(program.commandLine(arguments.toArray(String[]::new)));
    try (var node = new RestartableProcess("node", command, environment, log)) {
      node.start();
      await()
          .atMost(Cluster.TIMEOUT)
          .until(() -> !node.isAlive() || node.log().contains("event=ready"));
      check.accept(node.pid());
    }
  }
}
