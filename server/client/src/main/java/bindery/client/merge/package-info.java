/**
 * Merges or compares the answers of several servers (RFC 5460, section 6.4).
 *
 * <p>{@link bindery.client.merge.CollectedLeases} sorts one server's leases on disk. {@link
 * bindery.client.merge.LeaseGroups} iterates over all servers' leases together. {@link
 * bindery.client.merge.MergedBindings} keeps the newest version of each lease, and {@link
 * bindery.client.merge.LeaseDifference} describes where two servers differ. Memory use is bounded;
 * the disk holds each lease once or twice.
 */
@NullMarked
package bindery.client.merge;

import org.jspecify.annotations.NullMarked;
