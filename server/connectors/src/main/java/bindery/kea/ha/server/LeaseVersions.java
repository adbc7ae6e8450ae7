package bindery.kea.ha.server;

import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.v1.Exchange;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Holds what the Kea servers have for one address, and decides which version counts.
 * Reconciliations and corrections share this rule, so that neither undoes the other.
 *
 * @param byServer has no entry for a server without such a lease
 */
public record LeaseVersions(Map<KeaServer, KeaLease> byServer) {

  /**
   * Returns the newest held version that no server has ended since. Of equals, the first counts.
   */
  public Optional<KeaLease> held() {
    KeaLease newest = null;
    for (KeaLease lease : byServer.values()) {
      if (lease.isHeld() && (newest == null || lease.cltt() > newest.cltt())) {
        newest = lease;
      }
    }
    return Optional.ofNullable(newest).filter(lease -> ends().noneMatch(end -> ends(end, lease)));
  }

  /** Returns the released or declined versions. A reclaimed one may be due to a wrong clock. */
  public Stream<KeaLease> ends() {
    return byServer.values().stream().filter(lease -> !lease.isHeld() && !lease.isReclaimed());
  }

  // A lease can keep its CLT when it ends. Partitioned servers can grant one address to two
  // clients, and one client's release does not end the other's lease.
  private static boolean ends(KeaLease end, KeaLease held) {
    return end.cltt() >= held.cltt() && (end.endsAnyClient() || end.duid().equals(held.duid()));
  }

  /** Returns whether this many servers all have the same version, or all have none. */
  public boolean isUnanimous(int servers) throws MalformedLeaseException {
    Set<Exchange> distinct = new HashSet<>();
    for (KeaLease lease : byServer.values()) {
      distinct.add(lease.toExchange());
    }
    return byServer.isEmpty() || (byServer.size() == servers && distinct.size() == 1);
  }
}
