package bindery;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * Finds TCP ports that no socket uses, for servers that start later and for connections that must
 * be refused. Thread-safe.
 *
 * <p>Binding to port 0 and closing the socket is not safe: the kernel may give that port to the
 * next caller too, or to an outgoing connection. So these ports are below Linux's ephemeral range,
 * and each is returned again only after all others.
 *
 * <p>Test processes can share a network namespace. Each reserves its own block of ports by
 * listening on the block's first port until it exits.
 */
public final class FreePorts {
  private static final int FIRST = 26_000;
  private static final int BLOCKS = 20;
  private static final int BLOCK_SIZE = 300;

  private static @Nullable ServerSocket reservation;
  private static int offset;

  private FreePorts() {}

  public static synchronized int next() throws IOException {
    if (reservation == null) {
      reservation = reserveBlock();
    }
    int first = reservation.getLocalPort();
    for (int tried = 0; tried < BLOCK_SIZE; tried++) {
      offset = (offset + 1) % BLOCK_SIZE;
      try (ServerSocket probe = new ServerSocket(first + offset)) {
        return probe.getLocalPort();
      } catch (BindException e) {
        // in use, so try the next one
      }
    }
    throw new IOException("no free port in " + first + ".." + (first + BLOCK_SIZE - 1));
  }

  private static ServerSocket reserveBlock() throws IOException {
    // A test may go on using the ports of a child that it has killed, so vary the first choice.
    long start = ProcessHandle.current().pid();
    for (int tried = 0; tried < BLOCKS; tried++) {
      int port = FIRST + Math.floorMod(start + tried, BLOCKS) * BLOCK_SIZE;
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (BindException e) {
        // another process has this block
      }
    }
    throw new IOException(
        "no free block of ports (expected at most " + BLOCKS + " test processes)");
  }

  /** Returns {@code 127.0.0.1:PORT} with the next port. */
  public static String nextAddress() throws IOException {
    return "127.0.0.1:" + next();
  }
}
