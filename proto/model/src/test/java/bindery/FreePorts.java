package bindery;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;

/**
 * Finds TCP ports that no socket uses, for servers that start later and for connections that must
 * be refused. Thread-safe.
 *
 * <p>Binding to port 0 and closing the socket is not safe: the kernel may give that port to the
 * next caller too, or to an outgoing connection. So these ports are below Linux's ephemeral range,
 * and each is returned again only after all others.
 */
public final class FreePorts {
  private static final int FIRST = 26_000;
  private static final int COUNT = 6_000;

  // Processes that share a network namespace start far apart.
  private static int offset = (int) (ProcessHandle.current().pid() * 997 % COUNT);

  private FreePorts() {}

  public static synchronized int next() throws IOException {
    for (int tried = 0; tried < COUNT; tried++) {
      offset = (offset + 1) % COUNT;
      try (ServerSocket probe = new ServerSocket(FIRST + offset)) {
        return probe.getLocalPort();
      } catch (BindException e) {
        // in use, so try the next one
      }
    }
    throw new IOException("no free port in " + FIRST + ".." + (FIRST + COUNT - 1));
  }

  /** Returns {@code 127.0.0.1:PORT} with the next port. */
  public static String nextAddress() throws IOException {
    return "127.0.0.1:" + next();
  }
}
