package bindery.deploy.testbed.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy that delays traffic to a node and closes each connection after a random number of
 * bytes. The connection usually closes between a request and its acknowledgement, so the sender
 * does not know the outcome and must resend. After a given number of disconnects the proxy leaves
 * connections open.
 */
public final class DisconnectingProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 8 << 10;

  private final ServerSocket listener;
  private final int targetPort;
  private final int maxDisconnects;
  private final Random random;
  private final AtomicInteger disconnects = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  public DisconnectingProxy(int targetPort, int maxDisconnects, long seed) throws IOException {
    this.targetPort = targetPort;
    this.maxDisconnects = maxDisconnects;
    random = new Random(seed);
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    threads.execute(this::accept);
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  public int disconnects() {
    return disconnects.get();
  }

  private void accept() {
    try {
      while (true) {
        Socket from = listener.accept();
        Socket to = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        threads.execute(() -> forward(from, to, randomBetween(20_000, 100_000)));
        // Acknowledgements are small, so a low limit closes the connection while some are in
        // flight.
        threads.execute(() -> forward(to, from, randomBetween(200, 4_000)));
      }
    } catch (IOException e) {
      threads.shutdownNow(); // closed by the test
    }
  }

  private synchronized int randomBetween(int min, int max) {
    return min + random.nextInt(max - min);
  }

  private void forward(Socket from, Socket to, int maxBytes) {
    byte[] chunk = new byte[CHUNK_BYTES];
    int forwarded = 0;
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int size = in.read(chunk); size >= 0; size = in.read(chunk)) {
        forwarded += size;
        if (forwarded > maxBytes && disconnects.getAndIncrement() < maxDisconnects) {
          return; // discards the last chunk
        }
        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(randomBetween(1, 5_000)));
        out.write(chunk, 0, size);
        out.flush();
      }
    } catch (IOException e) {
      // The other direction closed both sockets.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
