package bindery.base;

import bindery.model.HostPort;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;

/**
 * Resolves a configured listen address to a socket address. {@code ::} means all addresses even on
 * a host without IPv6, such as most containers, where Java could not bind it.
 */
public final class ListenAddress {
  /** Whether this host has IPv6 and the JVM may use it. */
  public static final boolean HAS_IPV6 = hasIpv6();

  private ListenAddress() {}

  private static boolean hasIpv6() {
    try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET6)) {
      return socket.isOpen();
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /**
   * Returns the socket address, resolving a host name.
   *
   * @throws IllegalArgumentException if the host is unknown, or is an IPv6 address on a host
   *     without IPv6; the message has only the reason
   */
  public static InetSocketAddress of(HostPort hostPort) {
    InetSocketAddress address = new InetSocketAddress(hostPort.host(), hostPort.port());
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("the host " + hostPort.host() + " cannot be resolved");
    }
    if (HAS_IPV6 || !(address.getAddress() instanceof Inet6Address)) {
      return address;
    }
    if (address.getAddress().isAnyLocalAddress()) {
      return new InetSocketAddress(hostPort.port());
    }
    throw new IllegalArgumentException(
        "IPv6 is disabled on this host (net.ipv6.conf.all.disable_ipv6 is 1, or Java runs with"
            + " java.net.preferIPv4Stack)");
  }
}
