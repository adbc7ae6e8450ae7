/**
 * Manages a node's data directory: its identity, log files and checkpoints, and offline recovery.
 *
 * <p>A running node locks its {@code DataDirectory}. {@code QuorumLossRecovery} and {@code
 * SnapshotRestore} create a new cluster from a stopped node or a snapshot file. This package knows
 * nothing of a running replica.
 */
@NullMarked
package bindery.raft.storage;

import org.jspecify.annotations.NullMarked;
