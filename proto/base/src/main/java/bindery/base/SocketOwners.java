package bindery.base;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Finds the user who owns a socket of this network namespace, in the kernel's socket tables.
 *
 * <p>To list the TCP sockets, the kernel walks a large hash table, which takes some milliseconds.
 * So one read serves all requests that are waiting. No result is kept, because another user can
 * have the same port a moment later. Thread-safe.
 */
final class SocketOwners {
  // The kernel can skip a row while the table changes.
  private static final int ATTEMPTS = 3;

  // The columns of a row. An address is in words of the host's byte order, such as 0100007F:0223.
  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int UID = 7;
  private static final int INODE = 9;
  private static final int HEX = 16;

  private final Path tables;
  private final Executor reader;
  private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();

  private static final class Request {
    final boolean isUdp;
    final InetSocketAddress client;
    final InetSocketAddress server;
    final Set<Long> owners = new HashSet<>();
    final CompletableFuture<Set<Long>> result = new CompletableFuture<>();

    Request(boolean isUdp, InetSocketAddress client, InetSocketAddress server) {
      this.isUdp = isUdp;
      this.client = client;
      this.server = server;
    }

    boolean matches(InetSocketAddress local, InetSocketAddress remote) {
      if (!isUdp) {
        return local.equals(client) && remote.equals(server);
      }
      return (local.equals(client) || local.getAddress().isAnyLocalAddress())
          && (remote.getPort() == 0 || remote.getPort() == server.getPort());
    }
  }

  /**
   * Creates a finder.
   *
   * @param tables the directory with the files tcp, tcp6, udp and udp6
   * @param reader runs one task at a time, and may block
   */
  SocketOwners(Path tables, Executor reader) {
    this.tables = tables;
    this.reader = reader;
  }

  /**
   * Returns the user IDs of a client's socket; none if no process has it open. For UDP, these are
   * the owners of all sockets that could receive the reply. Does not block.
   */
  CompletableFuture<Set<Long>> find(
      boolean isUdp, InetSocketAddress client, InetSocketAddress server) {
    Request request = new Request(isUdp, client, server);
    waiting.add(request);
    reader.execute(this::serveWaiting);
    return request.result;
  }

  private void serveWaiting() {
    List<Request> batch = new ArrayList<>();
    for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
      batch.add(next);
    }
    try {
      for (int attempt = 0; attempt < ATTEMPTS && !batch.isEmpty(); attempt++) {
        List<Request> datagrams = batch.stream().filter(request -> request.isUdp).toList();
        read("udp6", datagrams);
        read("udp", datagrams);
        batch.removeIf(SocketOwners::completeIfFound);
        for (String table : List.of("tcp6", "tcp")) {
          read(table, batch.stream().filter(request -> !request.isUdp).toList());
          batch.removeIf(SocketOwners::completeIfFound);
        }
      }
      batch.forEach(request -> request.result.complete(Set.of()));
    } catch (IOException | RuntimeException e) {
      batch.forEach(request -> request.result.completeExceptionally(e));
    }
  }

  private static boolean completeIfFound(Request request) {
    return !request.owners.isEmpty() && request.result.complete(request.owners);
  }

  private void read(String table, List<Request> requests) throws IOException {
    Path file = tables.resolve(table);
    if (requests.isEmpty() || (table.endsWith("6") && !Files.exists(file))) {
      return;
    }
    Map<Integer, List<Request>> byPort =
        requests.stream().collect(Collectors.groupingBy(request -> request.client.getPort()));
    int missing = requests.size();
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      lines.readLine(); // the heading
      String line;
      while (missing > 0 && (line = lines.readLine()) != null) {
        int portStart = line.indexOf(':', line.indexOf(':') + 1) + 1;
        int port = Integer.parseInt(line, portStart, portStart + 4, HEX);
        for (Request request : byPort.getOrDefault(port, List.of())) {
          String[] row = line.strip().split(" +", -1);
          // A closed socket has no inode, and is listed as root's.
          if (!row[INODE].equals("0") && request.matches(parse(row[LOCAL]), parse(row[REMOTE]))) {
            boolean isNew = request.owners.add(Long.parseLong(row[UID]));
            missing -= isNew && !request.isUdp ? 1 : 0;
          }
        }
      }
    }
  }

  // An IPv4-mapped address becomes IPv4, as it does in the addresses of Java's sockets.
  private static InetSocketAddress parse(String text) throws IOException {
    int colon = text.indexOf(':');
    ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int start = 0; start < colon; start += 8) {
      bytes.putInt(Integer.parseUnsignedInt(text, start, start + 8, HEX));
    }
    return new InetSocketAddress(
        InetAddress.getByAddress(bytes.array()), Integer.parseInt(text.substring(colon + 1), HEX));
  }
}
