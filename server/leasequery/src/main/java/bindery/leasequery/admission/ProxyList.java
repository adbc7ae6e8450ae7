package bindery.leasequery.admission;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;

/** Lists the peers that must send a PROXY header, and are trusted to send a true one. Immutable. */
public final class ProxyList {
  private final boolean isEmpty;
  private final AccessList prefixes;

  /**
   * Creates the list.
   *
   * @param prefixes addresses or prefixes; empty trusts no peer, not even loopback
   * @throws IllegalArgumentException if one is invalid or listed twice
   */
  public ProxyList(List<String> prefixes) {
    isEmpty = prefixes.isEmpty();
    this.prefixes = new AccessList(prefixes.stream().map(RequestorRule::of).toList());
  }

  public boolean includesLoopback() {
    return contains(NetUtil.LOCALHOST4) || contains(NetUtil.LOCALHOST6);
  }

  public boolean contains(InetAddress peer) {
    return !isEmpty && prefixes.find(peer).isPresent();
  }

  public boolean isEmpty() {
    return isEmpty;
  }
}
