package bindery.deploy.testbed.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code bindery feed} against a list of nodes. */
public final class Feeders {
  private Feeders() {}

  /**
   * Prepares a feeder without starting it. The caller must close it.
   *
   * @param directory receives the log {@code NAME.log} and the state directory {@code NAME-state}
   * @param arguments those of {@code bindery feed} except {@code --server}, beginning with the kind
   *     of feeder
   */
  public static RestartableProcess create(
      PackagedProgram program,
      Path directory,
      String name,
      List<String> arguments,
      List<Node> servers) {
    return new RestartableProcess(
        name,
        program.commandLine(command(arguments, servers)),
        Map.of("XDG_STATE_HOME", directory.resolve(name + "-state").toString()),
        directory.resolve(name + ".log"));
  }

  /** Feeds JSON lines, and fails unless all are accepted. */
  public static void feedJson(PackagedProgram program, String lines, List<Node> servers) {
    PackagedProgram.CommandResult result =
        program.runWithInput(lines, command(List.of("json", "-"), servers));
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  private static String[] command(List<String> arguments, List<Node> servers) {
    List<String> command = new ArrayList<>(List.of("feed"));
    command.addAll(arguments);
    servers.forEach(node -> command.addAll(List.of("--server", node.apiAddress())));
    return command.toArray(String[]::new);
  }
}
