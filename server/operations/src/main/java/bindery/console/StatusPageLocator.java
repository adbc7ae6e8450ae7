package bindery.console;

import bindery.model.HostPort;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Guesses the address of another member's status page from its Raft address. It assumes the same
 * offset between Raft and HTTP ports as on this node, which holds for identically configured nodes
 * and for a development cluster.
 *
 * @param ownHttp this node's HTTP address
 * @param ownRaft this node's Raft address in the member list
 */
record StatusPageLocator(InetSocketAddress ownHttp, HostPort ownRaft) {
  private static final int PORT_MAX = 0xffff;

  /**
   * Returns the address of a member's page, or empty if it would be unreachable, for example
   * because pages are served on loopback and the member is on another host.
   */
  Optional<HostPort> locate(HostPort raft) {
    int port = raft.port() + ownHttp.getPort() - ownRaft.port();
    boolean isLoopbackOnly =
        ownHttp.getAddress() != null && ownHttp.getAddress().isLoopbackAddress();
    boolean hasNoZone = raft.host().indexOf('%') < 0; // a zone ID is valid only on this host
    return port < 1 || port > PORT_MAX || !hasNoZone || (isLoopbackOnly && !raft.isLoopback())
        ? Optional.empty()
        : Optional.of(new HostPort(raft.host(), port));
  }
}
