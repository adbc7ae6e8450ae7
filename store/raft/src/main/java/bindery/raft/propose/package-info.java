/** Sends proposals to the leader, limits their rate, and implements read barriers. */
@NullMarked
package bindery.raft.propose;

import org.jspecify.annotations.NullMarked;
