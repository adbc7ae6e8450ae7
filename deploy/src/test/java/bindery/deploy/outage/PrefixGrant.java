package bindery.deploy.outage;

import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.simulator.world.Grant;
import bindery.simulator.world.Leaseholder;

/** Adds to a grant the Kea host that has made it. Times are seconds since 1970. */
final class PrefixGrant extends Grant {
  final int customer;

  /** The address of the host that replied. */
  final String server;

  /** When the lease expires by that host's clock. */
  final long serverExpiry;

  private final long serial;

  PrefixGrant(int customer, boolean isPromised, DhcpLease lease, long now, BadDayKeaHost host) {
    super(
        lease.key(),
        DhcpClient.numberedDuid(customer),
        new Customer(customer, Leaseholder.linkOf(customer)).route(),
        isPromised,
        now,
        now + lease.validSeconds());
    this.customer = customer;
    server = host.address();
    serverExpiry = host.clock().now() + lease.validSeconds();
    serial = lease.validSeconds() - lease.preferredSeconds();
  }

  int port() {
    return Leaseholder.linkOf(customer);
  }

  /**
   * Returns the valid minus the preferred lifetime. The customer asks for one more at each renewal,
   * so an answer shows which grant the cluster has, whatever the clocks say.
   */
  @Override
  public long version() {
    return serial;
  }
}
