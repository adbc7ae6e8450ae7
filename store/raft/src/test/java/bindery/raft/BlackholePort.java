package bindery.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens a loopback port that neither accepts nor refuses connections, like a firewall that drops
 * packets. Its accept queue is full, so Linux drops further attempts.
 */
public final class BlackholePort implements AutoCloseable {
  private static final int QUEUED_MAX = 100;
  private static final int CONNECT_TIMEOUT_MILLIS = 300;

  private final ServerSocket listening;
  private final List<Socket> queued = new ArrayList<>();

  public BlackholePort() throws IOException {
    listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    for (boolean isFull = false; !isFull; ) {
      if (queued.size() > QUEUED_MAX) {
        throw new IOException("this machine queues more than " + QUEUED_MAX + " connections");
      }
      Socket socket = new Socket();
      queued.add(socket);
      try {
        socket.connect(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port()),
            CONNECT_TIMEOUT_MILLIS);
      } catch (SocketTimeoutException e) {
        isFull = true;
      }
    }
  }

  public int port() {
    return listening.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : queued) {
      socket.close();
    }
    listening.close();
  }
}
