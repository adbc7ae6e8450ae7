package bindery.deploy.operations;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.process.RestartableProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a command leaves no partial file if a signal ends it while it waits for a node. */
final class InterruptedDownloadIT {
  @ParameterizedTest
  @CsvSource({"lease,export", "snapshot,save"})
  void signal_removesPartialFile(String group, String command, @TempDir Path directory)
      throws Exception {
    Path target = Files.createDirectory(directory.resolve("target"));
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      node.setSoTimeout((int) Cluster.TIMEOUT.toMillis());
      RestartableProcess process =
          PackagedProgram.unpack(directory)
              .start(
                  directory.resolve("log"),
                  Map.of(),
                  group,
                  command,
                  target.resolve("file").toString(),
                  "--timeout=2m",
                  "--server=127.0.0.1:" + node.getLocalPort());
      try (process;
          Socket call = node.accept()) {
        assertThat(target).as("while %s is open", call).isNotEmptyDirectory();
        process.stop(Duration.ofMinutes(1));
      }
    }
    assertThat(target).isEmptyDirectory();
  }
}
