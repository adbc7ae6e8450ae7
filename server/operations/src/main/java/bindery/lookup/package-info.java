/**
 * Answers operators' questions about leases and relays. {@link bindery.lookup.LeaseLookup} finds
 * and exports leases, lists relays and reads a lease's history. The gRPC service {@link
 * bindery.lookup.LookupService}, the console and the HTTP API ({@code HttpApiRoutes}) share its
 * parsing, limits and audit log.
 *
 * <p>An exact search reads the search index ({@code IndexedField}). A search for a part of a value
 * or for a link-address scans one snapshot at low priority ({@code BytePattern}, {@code
 * ScanPacer}), and so does any search until the index is complete. A scan takes time in proportion
 * to the bindings, and up to four times as long on a busy node.
 *
 * <p>Each requestor's last query is kept in memory, because replicating it would turn reads into
 * writes. A restart therefore forgets the last queries.
 *
 * <p>Lookups and {@code bindery routes} both take a next hop from {@code NextHopRule}. To export a
 * Kea lease file, the command finds each lease's subnet ({@code SubnetFinder}) and formats its row
 * ({@code LeaseRowFormatter}).
 *
 * <p>A large result holds one of a few permits ({@code LookupLimits}) until it is sent, so replies
 * are written inside the lookup ({@code WholeResult}). {@code PageStream} sends them in chunks.
 * gRPC buffers whole messages, so {@code UnreadResponseGuard} limits the unread ones. The system
 * tests' {@code LargeCall} lists every call whose reply grows with the store.
 */
@NullMarked
package bindery.lookup;

import org.jspecify.annotations.NullMarked;
