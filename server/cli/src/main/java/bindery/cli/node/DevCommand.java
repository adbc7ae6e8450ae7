package bindery.cli.node;

import bindery.base.StateDirectory;
import bindery.command.BaseCommand;
import bindery.util.DevPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code bindery dev}, which runs a local cluster with one process per node. */
@Command(
    name = "dev",
    description = {
      "Runs a local test cluster until Ctrl-C. Each node is a separate process on loopback.",
      "Node i uses the ports BASE+10(i-1) plus 1 (leasequery), 2 (API), 3 (Raft) and 4 (HTTP)."
    },
    footer = {
      "",
      "Set node options through the environment, such as BINDERY_RAFT_SNAPSHOT_INTERVAL=10s.",
      "To stop a node: kill $(cat DIR/nI/pid)",
      "To restart a node: bindery node --config DIR/nI/bindery.yaml"
    },
    mixinStandardHelpOptions = true)
public final class DevCommand extends BaseCommand {

  @Option(
      names = "--nodes",
      defaultValue = "3",
      description = "Number of nodes, 1..9. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory for the nodes' files, kept between runs. Default: dev in the user's state"
              + " directory.")
  private @Nullable Path dir;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      defaultValue = "" + DevPorts.BASE,
      description = "Base port number (BASE). Default: ${DEFAULT-VALUE}.")
  private int basePort;

  private final Class<?> mainClass;

  public DevCommand(Class<?> mainClass) {
    this.mainClass = mainClass;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (nodes < 1 || nodes > DevPorts.NODES_MAX) {
      throw usageError(
          "--nodes " + nodes + " (expected 1.." + DevPorts.NODES_MAX + ", such as --nodes 3)");
    }
    Path directory =
        dir == null ? StateDirectory.of(System.getenv()).resolve("dev") : dir.toAbsolutePath();
    DevLayout layout = new DevLayout(directory.normalize(), nodes, basePort);
    if (basePort < 1 || layout.highestPort() > 65_535) {
      throw usageError(
          "--base-port "
              + basePort
              + " (expected a value that keeps all node ports within 1..65535)");
    }
    try (DevCluster cluster = DevCluster.start(mainClass, layout, err())) {
      cluster.awaitReady();
      return cluster.awaitExit();
    } catch (IOException e) {
      printMessage("Error: " + e.getMessage());

      return CommandLine.ExitCode.SOFTWARE;
    }
  }
}
