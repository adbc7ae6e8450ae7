package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Looks up real sockets in the kernel's tables. */
final class SocketOwnersTest {
  private static final Path TABLES = Path.of("/proc/self/net");
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final SocketOwners owners = new SocketOwners(TABLES, Runnable::run);

  private static long ownUid() throws IOException {
    return Integer.toUnsignedLong((Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
  }

  private static InetSocketAddress addressOf(Socket socket) {
    return new InetSocketAddress(socket.getLocalAddress(), socket.getLocalPort());
  }

  private static InetSocketAddress addressOf(ServerSocket socket) {
    return new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort());
  }

  @ParameterizedTest
  @CsvSource({"INET, 127.0.0.2, 127.0.0.1", "INET6, 127.0.0.2, 127.0.0.1", "INET6, ::1, ::1"})
  void find_openConnection_returnsItsOwner(StandardProtocolFamily family, String from, String to)
      throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(to));
        SocketChannel client = SocketChannel.open(family)) {
      client.bind(new InetSocketAddress(from, 0)).connect(addressOf(server));
      InetSocketAddress source = addressOf(client.socket());

      assertThat(owners.find(false, source, addressOf(server)).join()).containsExactly(ownUid());
      // Another user can have the same source port for another destination.
      assertThat(owners.find(false, source, new InetSocketAddress(to, 1)).join()).isEmpty();
    }
  }

  @Test
  void find_closedConnection_isNotTakenForRoots() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      InetSocketAddress source;
      try (Socket client = new Socket(LOOPBACK, server.getLocalPort())) {
        source = addressOf(client);
      }

      assertThat(owners.find(false, source, addressOf(server)).join()).isEmpty();
    }
  }

  @Test
  void find_udpSocket_countsUnlessItIsConnectedElsewhere() throws IOException {
    InetSocketAddress server = new InetSocketAddress(LOOPBACK, 547);
    try (DatagramSocket client = new DatagramSocket()) {
      InetSocketAddress source = new InetSocketAddress(LOOPBACK, client.getLocalPort());
      assertThat(owners.find(true, source, server).join()).containsExactly(ownUid());

      client.connect(LOOPBACK, 548);
      assertThat(owners.find(true, source, server).join()).isEmpty();
    }
  }

  @Test
  void find_severalWaiting_areServedByOneTask() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    SocketOwners batching = new SocketOwners(TABLES, tasks::add);
    try (ServerSocket server = new ServerSocket(0, 2, LOOPBACK);
        Socket first = new Socket(LOOPBACK, server.getLocalPort());
        Socket second = new Socket(LOOPBACK, server.getLocalPort())) {
      List<CompletableFuture<Set<Long>>> results =
          List.of(
              batching.find(false, addressOf(first), addressOf(server)),
              batching.find(false, addressOf(second), addressOf(server)));
      assertThat(results).noneMatch(CompletableFuture::isDone);

      tasks.get(0).run();

      Set<Long> own = Set.of(ownUid());
      assertThat(results).allMatch(result -> own.equals(result.getNow(Set.of())));
    }
  }

  @Test
  void find_missingTable_fails(@TempDir Path empty) {
    InetSocketAddress any = new InetSocketAddress(LOOPBACK, 547);

    assertThat(new SocketOwners(empty, Runnable::run).find(false, any, any))
        .isCompletedExceptionally();
  }
}
