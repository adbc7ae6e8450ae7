package bindery.base;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Probes a TCP port to distinguish a process that has exited from one that is unreachable. */
public final class PortProbe {
  private PortProbe() {}

  /** Returns true if the connection is refused, but not on a timeout or an unreachable host. */
  public static boolean isRefused(InetSocketAddress address, int timeoutMillis) {
    try (Socket probe = new Socket()) {
      probe.connect(address, timeoutMillis);
      return false;
    } catch (ConnectException e) {
      // A timeout can throw the same exception class.
      return String.valueOf(e.getMessage()).contains("refused");
    } catch (IOException e) {
      return false;
    }
  }
}
