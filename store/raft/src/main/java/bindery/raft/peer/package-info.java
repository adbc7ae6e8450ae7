/**
 * The peer protocol that members speak beside Raft, on the Raft port: heartbeats, identity checks
 * and clock readings.
 */
@NullMarked
package bindery.raft.peer;

import org.jspecify.annotations.NullMarked;
