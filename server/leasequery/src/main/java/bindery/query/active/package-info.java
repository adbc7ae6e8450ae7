/**
 * Answers active leasequeries: the catch-up, and then each change and expiry.
 *
 * <p>{@code BindingStore} passes each entry's changed bindings to {@code ChangeDispatcher}, which
 * finds the affected subscriptions in {@code SubscriptionIndex}. Each {@code ActiveAnswer} reads
 * those bindings from a new snapshot when its socket accepts a page. So a slow requestor gets the
 * latest state, and base-time never promises more than was sent.
 *
 * <p>After a reconnect or a queue overrun, {@code ChangeScan} finds the missed changes in the
 * history and the bindings. {@code WatchService} streams the same changes to programs over gRPC.
 */
@NullMarked
package bindery.query.active;

import org.jspecify.annotations.NullMarked;
