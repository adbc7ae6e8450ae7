package bindery.raft.fault;

import bindery.util.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/**
 * Forwards the connections between the nodes of a cluster, and holds back the traffic of chosen
 * pairs and directions. Thread-safe.
 *
 * <p>All nodes run in one process, so a socket does not show who has opened it. The caller is the
 * first node that the connection's requests name, in a message or in a binary gRPC header. Until
 * then, only the HTTP/2 handshake has passed.
 */
final class SimulatedLinks implements AutoCloseable {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int ANONYMOUS_BYTES_MAX = 4 << 10;

  /** Describes one direction of a connection. A node that is not identified yet has no name. */
  record Traffic(String from, String to, boolean isReply) {}

  private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("link"));
  private final Map<String, String> nodesBySignature = new ConcurrentHashMap<>();
  private final Map<String, ServerSocket> listeners = new ConcurrentHashMap<>();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private volatile Predicate<Traffic> isHeld = traffic -> false;
  private volatile boolean hasAnonymousCaller;

  /** Accepts connections for a node at one address, and forwards them to the other. */
  void plugIn(String node, InetSocketAddress advertised, InetSocketAddress listen)
      throws IOException {
    nodesBySignature.put(node, node);
    byte[] name = node.getBytes(StandardCharsets.UTF_8);
    nodesBySignature.put(Base64.getEncoder().withoutPadding().encodeToString(name), node);
    ServerSocket listener = new ServerSocket();
    listeners.put(node, listener);
    listener.setReuseAddress(true);
    listener.bind(advertised);
    threads.execute(() -> accept(node, listener, listen));
  }

  /** Closes a node's port and connections, as the end of its process does. */
  void unplug(String node) {
    ServerSocket listener = listeners.remove(node);
    if (listener != null) {
      closeSocket(listener);
    }
    connections.stream()
        .filter(each -> each.caller.equals(node) || each.callee.equals(node))
        .forEach(Connection::close);
  }

  /** Holds back this traffic too, until {@link #heal}. */
  synchronized void hold(Predicate<Traffic> traffic) {
    isHeld = isHeld.or(traffic);
  }

  /**
   * Ends all cuts.
   *
   * @param deliversLate whether the held bytes still arrive; otherwise their connections are closed
   */
  synchronized void heal(boolean deliversLate) {
    if (!deliversLate) {
      connections.stream().filter(each -> each.hasHeldBytes).forEach(Connection::close);
    }
    connections.forEach(each -> each.hasHeldBytes = false);
    isHeld = traffic -> false;
    notifyAll();
  }

  /** Returns whether a connection has escaped the cuts, because its requests named no node. */
  boolean hasAnonymousCaller() {
    return hasAnonymousCaller;
  }

  private void accept(String node, ServerSocket listener, InetSocketAddress target) {
    try {
      while (!listener.isClosed()) {
        Connection connection = new Connection(node, listener.accept());
        connections.add(connection);
        threads.execute(() -> connection.run(target));
      }
    } catch (IOException | RejectedExecutionException expected) {
      // The node was unplugged.
    }
  }

  private static void closeSocket(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Set.copyOf(listeners.keySet()).forEach(this::unplug);
    connections.forEach(Connection::close);
    threads.shutdownNow();
  }

  private final class Connection {
    final String callee;
    final Socket client;
    final Socket server = new Socket();
    final StringBuilder firstRequests = new StringBuilder();
    volatile String caller = "";
    volatile boolean hasHeldBytes;

    Connection(String callee, Socket client) {
      this.callee = callee;
      this.client = client;
    }

    void run(InetSocketAddress target) {
      try {
        server.connect(target);
        threads.execute(() -> copy(server, client, /* isReply= */ true));
        copy(client, server, /* isReply= */ false);
      } catch (IOException | RejectedExecutionException e) {
        close(); // the node is not listening yet
      }
    }

    private void copy(Socket from, Socket to, boolean isReply) {
      byte[] buffer = new byte[BUFFER_BYTES];
      try {
        to.setTcpNoDelay(true);
        for (int length = from.getInputStream().read(buffer);
            length >= 0;
            length = from.getInputStream().read(buffer)) {
          if (!isReply && caller.isEmpty()) {
            identifyCaller(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
          }
          if (!caller.isEmpty() && !listeners.containsKey(caller)) {
            return; // a killed replica can still send while it closes
          }
          awaitRelease(
              isReply ? new Traffic(callee, caller, true) : new Traffic(caller, callee, false));
          to.getOutputStream().write(buffer, 0, length);
        }
      } catch (IOException | InterruptedException expected) {
        // One side has closed the connection, or the test has ended.
      } finally {
        close();
      }
    }

    private void identifyCaller(String bytes) {
      firstRequests.append(bytes);
      int first = Integer.MAX_VALUE;
      String found = "";
      for (Map.Entry<String, String> entry : nodesBySignature.entrySet()) {
        int position = firstRequests.indexOf(entry.getKey());
        if (position >= 0 && position < first && !entry.getValue().equals(callee)) {
          first = position;
          found = entry.getValue();
        }
      }
      caller = found;
      if (found.isEmpty() && firstRequests.length() > ANONYMOUS_BYTES_MAX) {
        hasAnonymousCaller = true;
      }
    }

    private void awaitRelease(Traffic traffic) throws InterruptedException {
      synchronized (SimulatedLinks.this) {
        while (isHeld.test(traffic)) {
          hasHeldBytes = true;
          SimulatedLinks.this.wait();
        }
      }
    }

    void close() {
      connections.remove(this);
      closeSocket(client);
      closeSocket(server);
    }
  }
}
