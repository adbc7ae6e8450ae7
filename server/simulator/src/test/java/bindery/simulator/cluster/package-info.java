/**
 * Runs one node's real feed service, store, jobs, answers and warnings, without Raft and without
 * sockets.
 */
@NullMarked
package bindery.simulator.cluster;

import org.jspecify.annotations.NullMarked;
