/**
 * The client side of the feed API, for any DHCPv6 server.
 *
 * <p>{@code FeedStream} numbers a feeder's items, sends them in batches and resends them after a
 * failover. {@code FeedEntryWriter} puts a source's entries and resyncs on it. {@code
 * FeederLifecycle} runs the streams of a long-running feeder. {@code LeaseFileTailer} tails the
 * files of a running server and saves the acknowledged position. Nothing here knows a specific
 * DHCPv6 server.
 */
@NullMarked
package bindery.feeder;

import org.jspecify.annotations.NullMarked;
