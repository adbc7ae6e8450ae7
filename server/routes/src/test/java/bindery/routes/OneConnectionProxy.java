package bindery.routes;

import bindery.base.DaemonThreads;
import bindery.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Forwards one connection at a time on loopback, and closes any other at once. */
final class OneConnectionProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("proxy"));
  private final Semaphore free = new Semaphore(1);
  private final HostPort target;

  OneConnectionProxy(String target) throws IOException {
    this.target = HostPort.parse(target);
    var unused = threads.submit(this::accept);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private boolean accept() throws IOException {
    while (!listener.isClosed()) {
      Socket client = listener.accept();
      if (free.tryAcquire()) {
        var unused = threads.submit(() -> forward(client));
      } else {
        client.close();
      }
    }
    return true;
  }

  private long forward(Socket client) throws IOException {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target.port())) {
      var unused =
          threads.submit(
              () -> {
                try (client) {
                  return server.getInputStream().transferTo(client.getOutputStream());
                }
              });
      return client.getInputStream().transferTo(server.getOutputStream());
    } finally {
      free.release();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
