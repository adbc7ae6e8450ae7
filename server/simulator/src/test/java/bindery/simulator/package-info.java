/**
 * Plays generated days against the real feeders and a real node in virtual time, and judges them by
 * the Replies that the clients got. {@link bindery.simulator.Simulator} has the commands, and
 * docs/internals/simulator.md describes their use.
 */
@NullMarked
package bindery.simulator;

import org.jspecify.annotations.NullMarked;
