/**
 * Reads the DHCPv6 lease file of ISC dhcpd, as described in dhcpd.leases(5).
 *
 * <p>{@code DhcpdLeaseFileReader} reads a whole file, and {@code DhcpdLeaseJournal} follows what
 * dhcpd appends. {@code FixedHosts} adds the hosts of dhcpd's configuration, for which dhcpd writes
 * no leases.
 */
@NullMarked
package bindery.dhcpd;

import org.jspecify.annotations.NullMarked;
