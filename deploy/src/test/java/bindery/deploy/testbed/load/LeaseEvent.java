package bindery.deploy.testbed.load;

import bindery.deploy.testbed.client.DhcpLease;

/**
 * Records that a client has received or released a lease.
 *
 * @param client the DUID in hexadecimal
 */
public record LeaseEvent(Type type, String client, DhcpLease lease, long epochSecond) {
  /** Says what has happened to the lease. A renewal counts as a grant. */
  public enum Type {
    GRANT,
    RELEASE
  }
}
