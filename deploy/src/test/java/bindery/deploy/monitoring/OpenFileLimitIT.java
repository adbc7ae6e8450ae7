package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.DevClusterProcess;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node reports the real cause when idle connections exhaust its open-file limit. */
final class OpenFileLimitIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int FILE_LIMIT = 300;

  @TempDir private Path directory;

  @Test
  void fileLimitReached_isReportedAsSuchAndNotAsDiskFailure() throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    int api = DevClusterProcess.freeBasePort() + 1;
    Path config = directory.resolve("bindery.yaml");
    Files.writeString(
        config,
        """
        node: n1
        data: %s
        api: { listen: "127.0.0.1:%d" }
        raft: { listen: "127.0.0.1:%d", snapshot-interval: 1s }
        http: { listen: "127.0.0.1:%d" }
        leasequery: { listen: "127.0.0.1:%d" }
        """
            .formatted(directory.resolve("data"), api, api + 1, api + 2, api + 3));
    Path log = directory.resolve("log");
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "ulimit -n " + FILE_LIMIT + "; exec \"$@\"", "sh"));
    command.addAll(program.commandLine("node", "--config", config.toString()));
    Process node =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    List<Socket> connections = new ArrayList<>();
    try {
      await().atMost(TIMEOUT).until(() -> Files.readString(log).contains("event=serving"));
      assertThat(Files.readString(log))
          .contains(
              "event=open_files_few the open file limit of this process is "
                  + FILE_LIMIT
                  + " (expected");

      for (int i = 0; i < FILE_LIMIT; i++) {
        connections.add(new Socket(InetAddress.getLoopbackAddress(), api));
      }
      // The store is flushed every second, which needs a new file.
      assertThat(node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(log))
          .containsPattern(
              "event=fatal .*this process has too many open files: raise the open file limit")
          .doesNotContain("whether the disk is full", "event=disk-failing");
    } finally {
      node.destroyForcibly();
      for (Socket connection : connections) {
        connection.close();
      }
    }
  }
}
