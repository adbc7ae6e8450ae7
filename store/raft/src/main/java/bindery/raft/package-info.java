/**
 * Replicates the store with Raft. Only this package tree uses Apache Ratis.
 *
 * <p>{@code Replica} is this node's member of the Raft group. Any node can propose a command. The
 * leader timestamps and logs it, and every node applies it to its {@code BindingStore}. A read
 * barrier proves that a node has applied everything that was acknowledged before the barrier was
 * requested.
 *
 * <p>Ratis logs normal events, such as a member being down, at WARN and ERROR, up to hundreds of
 * times a second. {@code LogbackProvider} lowers those loggers. Failures that stop a node are
 * reported through the fatal-error callback instead.
 */
@NullMarked
package bindery.raft;

import org.jspecify.annotations.NullMarked;
