package bindery.leasequery.stats;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the client of a TCP connection.
 *
 * @param socketAddress the requestor's own address and port, also if it is behind a proxy
 * @param proxy the peer that reported this address in a PROXY header; null for a direct connection
 */
public record RequestorAddress(InetSocketAddress socketAddress, @Nullable InetSocketAddress proxy) {
  public static RequestorAddress direct(InetSocketAddress peer) {
    return new RequestorAddress(peer, null);
  }

  /** Returns the address to which the access list and the per-requestor limits apply. */
  public InetAddress address() {
    return socketAddress.getAddress();
  }

  /** Formats the log's {@code from=} value: {@code [2001:db8::1]:49152 proxy=192.0.2.1:40000}. */
  @Override
  public String toString() {
    String own = NetUtil.toSocketAddressString(socketAddress);
    return proxy == null ? own : own + " proxy=" + NetUtil.toSocketAddressString(proxy);
  }
}
