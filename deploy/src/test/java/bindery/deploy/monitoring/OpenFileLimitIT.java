package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.model.HostPort;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node reports the real cause when idle connections exhaust its open-file limit. */
final class OpenFileLimitIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int FILE_LIMIT = 300;

  @TempDir private Path directory = Path.of("");

  @Test
  void fileLimitReached_isReportedAsSuchAndNotAsDiskFailure() throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    Node node =
        Node.onLoopback(program, directory)
            .set("raft.snapshot-interval", "1s")
            .setWrapper(List.of("sh", "-c", "ulimit -n " + FILE_LIMIT + "; exec \"$@\"", "sh"));
    int api = HostPort.parse(node.apiAddress()).port();
    List<Socket> connections = new ArrayList<>();
    try (node) {
      node.start().process().awaitLog("event=serving");
      assertThat(node.log())
          .contains(
              "event=open_files_few the open file limit of this process is "
                  + FILE_LIMIT
                  + " (expected");

      for (int i = 0; i < FILE_LIMIT; i++) {
        connections.add(new Socket(InetAddress.getLoopbackAddress(), api));
      }
      // The store is flushed every second, which needs a new file.
      assertThat(node.process().exitsWithin(TIMEOUT)).isTrue();
      assertThat(node.log())
          .containsPattern(
              "event=fatal .*this process has too many open files: raise the open file limit")
          .doesNotContain("whether the disk is full", "event=disk-failing");
    } finally {
      for (Socket connection : connections) {
        connection.close();
      }
    }
  }
}
