package bindery.raft;

import bindery.FreePorts;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.util.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy on loopback that can slow traffic down, or discard it without closing connections.
 */
public final class DroppingProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ServerSocket listener;
  private final int targetPort;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("proxy"));
  private final List<Flow> flows = new CopyOnWriteArrayList<>();
  private final AtomicLong forwardedBytes = new AtomicLong();
  private volatile boolean isDropping;
  private volatile int burstBytesMax = Integer.MAX_VALUE;
  private volatile long nanosPerByte;

  /** Holds the state of one connection, for both directions. */
  private static final class Flow {
    volatile long lastActiveNanos = System.nanoTime();
    volatile boolean isDropped;
  }

  /** Listens on a port and forwards to a free port; see {@link #inFrontOf}. */
  public DroppingProxy(int port) throws IOException {
    listener = new ServerSocket(port, 50, LOOPBACK);
    targetPort = FreePorts.next();
    threads.execute(this::accept);
  }

  /** Discards all further traffic, on existing and new connections. */
  public void drop() {
    isDropping = true;
  }

  /** Discards all further traffic on connections that have been idle this long, like a firewall. */
  public void forgetConnections(Duration idle) {
    for (Flow flow : flows) {
      if (System.nanoTime() - flow.lastActiveNanos >= idle.toNanos()) {
        flow.isDropped = true;
      }
    }
  }

  /** Blocks each connection at its first large write, like a path that drops large packets. */
  public void dropLargeWrites() {
    burstBytesMax = 8 << 10;
  }

  /** Limits the rate of each connection. */
  public void limitRate(long bytesPerSecond) {
    nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
  }

  public long forwardedBytes() {
    return forwardedBytes.get();
  }

  /** Makes a replica listen behind this proxy. */
  public ReplicaOptions inFrontOf(ReplicaOptions options) {
    MemberIdentity identity = options.identity();
    return TestReplicaOptions.with(
        options,
        new MemberIdentity(
            identity.cluster(),
            identity.node(),
            identity.dataDirectory(),
            "127.0.0.1:" + targetPort,
            identity.members(),
            identity.needsPermit()));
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
      Flow flow = new Flow();
      flows.add(flow);
      threads.execute(() -> copy(flow, server, client));
      copy(flow, client, server);
    } catch (IOException expected) {
      // The server is not listening yet. The client connects again.
    }
  }

  private void copy(Flow flow, Socket from, Socket to) {
    byte[] buffer = new byte[16 << 10];
    try {
      to.setTcpNoDelay(true);
      for (int length = from.getInputStream().read(buffer);
          length >= 0;
          length = from.getInputStream().read(buffer)) {
        flow.lastActiveNanos = System.nanoTime();
        if (length > burstBytesMax) {
          flow.isDropped = true;
        }
        if (!isDropping && !flow.isDropped) {
          LockSupport.parkNanos(length * nanosPerByte);
          forwardedBytes.addAndGet(length);
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException expected) {
      // One side closed the connection.
    }
    try {
      if (!flow.isDropped) {
        to.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Closes the current connections, and accepts new ones. */
  void closeConnections() {
    try {
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    closeConnections();
    threads.shutdownNow();
  }
}
