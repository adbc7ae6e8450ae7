/** Fetches a checkpoint from a peer, and reconciles the store with the log at startup. */
@NullMarked
package bindery.raft.checkpoint;

import org.jspecify.annotations.NullMarked;
