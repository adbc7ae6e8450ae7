package bindery.raft;

import bindery.FreePorts;
import bindery.base.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP proxy on loopback that can start to discard all traffic without closing connections. */
public final class DroppingProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ServerSocket listener;
  private final int targetPort;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("proxy"));
  private volatile boolean isDropping;

  /** Listens on a port and forwards to a free port, which {@link #target} returns. */
  public DroppingProxy(int port) throws IOException {
    listener = new ServerSocket(port, 50, LOOPBACK);
    targetPort = FreePorts.next();
    threads.execute(this::accept);
  }

  /** Returns the address that the server behind the proxy must listen on. */
  public String target() {
    return "127.0.0.1:" + targetPort;
  }

  /** Discards all further traffic, on existing and new connections. */
  public void drop() {
    isDropping = true;
  }

  private void accept() {
    try {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        sockets.add(client);
        threads.execute(() -> connect(client));
      }
    } catch (IOException expected) {
      // The proxy was closed.
    }
  }

  private void connect(Socket client) {
    try (client;
        Socket server = new Socket(LOOPBACK, targetPort)) {
      sockets.add(server);
      threads.execute(() -> copy(server, client));
      copy(client, server);
    } catch (IOException expected) {
      // The server is not listening yet. The client connects again.
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[16 << 10];
    try (to) {
      to.setTcpNoDelay(true);
      for (int length = from.getInputStream().read(buffer);
          length >= 0;
          length = from.getInputStream().read(buffer)) {
        if (!isDropping) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException expected) {
      // One side closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdownNow();
  }
}
