/** Periodic tasks of a replica, such as disk checks, snapshots and stall detection. */
@NullMarked
package bindery.raft.task;

import org.jspecify.annotations.NullMarked;
