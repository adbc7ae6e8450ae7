package bindery.model;

import java.net.InetSocketAddress;

/**
 * Probes a TCP port.
 *
 * @deprecated This is not part of the DHCPv6 model. Connect a {@link java.net.Socket} instead.
 */
@Deprecated
public final class PortProbe {
  private PortProbe() {}

  /** Returns whether the connection is actively refused within the timeout. */
  public static boolean isRefused(InetSocketAddress address, int timeoutMillis) {
    return bindery.base.PortProbe.isRefused(address, timeoutMillis);
  }
}
