/**
 * The server side of the feed API: sessions, validation, acknowledgements and link changes.
 *
 * <p>{@code FeedService} creates a {@code FeedSession} for each stream. {@code ItemMapper}
 * validates its items, and {@code ProposalBatcher} batches the items of all streams into log
 * entries. A batch is acknowledged, in order, once its entries are committed.
 */
@NullMarked
package bindery.feed;

import org.jspecify.annotations.NullMarked;
