/**
 * Answers operators' questions about leases and relays. {@link bindery.lookup.LeaseLookup} has the
 * logic, which the gRPC service {@link bindery.lookup.LookupService} and the console share.
 *
 * <p>An index by MAC address, line or host name would add writes to every exchange. So a search
 * scans one snapshot at low priority ({@code BytePattern}, {@code ScanPacer}). The cost is that a
 * search takes time in proportion to the bindings, and up to four times as long on a busy node.
 *
 * <p>Each requestor's last query is kept in memory, because replicating it would turn reads into
 * writes. A restart therefore forgets the last queries.
 */
@NullMarked
package bindery.lookup;

import org.jspecify.annotations.NullMarked;
