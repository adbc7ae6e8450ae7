package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code bindery dev} starts and supervises its nodes. */
final class DevCommandIT {
  @Test
  void dev_suggestedStatusCommand_reportsNoProblem(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    RestartableProcess dev =
        program.start(
            directory.resolve("dev.log"),
            Map.of(),
            "dev",
            "--dir=" + directory,
            "--base-port=" + Ports.freeBase());
    try {
      dev.awaitLog("Stop: Ctrl-C");
      String suggested = dev.log().replaceFirst("(?s).*Try: ([^\n]*).*", "$1");

      assertThat(suggested).startsWith(program.binDirectory().resolve("bindery") + " status ");
      assertThat(SystemCommands.output(List.of("sh", "-c", suggested)))
          .doesNotContain("degraded", "Warning");
      assertThat(directory.resolve("n1/log")).content().doesNotContain("requestors_loopback_only");
      assertThat(Files.getPosixFilePermissions(directory.resolve("n1")))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    } finally {
      dev.stop();
    }
  }

  @Test
  void dev_passesEnvironmentToNodeAndReportsItsExit(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    RestartableProcess dev =
        program.start(
            directory.resolve("dev.log"),
            Map.of("BINDERY_LOG_FORMAT", "json"),
            "dev",
            "--nodes=1",
            "--dir=" + directory,
            "--base-port=" + Ports.freeBase());
    try {
      dev.awaitLog("Stop: Ctrl-C");
      long pid = Long.parseLong(Files.readString(directory.resolve("n1/pid")).strip());
      assertThat(dev.log()).contains("n1 ready", "Stop one node: kill " + pid + " (n1)");

      assertThat(ProcessHandle.of(pid).orElseThrow().destroy()).isTrue();

      assertThat(dev.awaitExit(Cluster.TIMEOUT)).isEqualTo(1);
      assertThat(dev.log())
          .contains("n1 (process " + pid + ") exited with code 0")
          .contains("to restart it: " + program.binDirectory().resolve("bindery") + " node ");
      assertThat(directory.resolve("n1/log")).content().contains("\"formattedMessage\"");

      String config = directory.resolve("n1/bindery.yaml").toString();
      try (RestartableProcess restarted =
          program.start(directory.resolve("n1.log"), Map.of(), "node", "--config", config)) {
        restarted.awaitLog("event=serving");
        assertThat(directory.resolve("n1/pid")).hasContent(String.valueOf(restarted.pid()));
      }
    } finally {
      dev.stop(); // SIGKILL would leave the node running
    }
  }
}
