/**
 * The client side of the feed API, for any DHCPv6 server.
 *
 * <p>{@code FeedStream} numbers a feeder's items, sends them in batches and resends them after a
 * failover. {@code ItemTracker} finds the outcome of each item, and {@code FeedEntryWriter} turns
 * the entries of a file into items. {@code FeederRuntime} has everything else that long-running
 * feeders share. Nothing here knows a specific DHCPv6 server.
 */
@NullMarked
package bindery.feeder;

import org.jspecify.annotations.NullMarked;
