/**
 * Configures and wraps the Ratis server, and connects it to the store through {@code
 * BindingStateMachine}.
 */
@NullMarked
package bindery.raft.ratis;

import org.jspecify.annotations.NullMarked;
