/**
 * Compares the node's answers, history and warnings with the Replies that the clients got. It knows
 * no rule of the store. Times are true seconds since the start of the day.
 */
@NullMarked
package bindery.simulator.judge;

import org.jspecify.annotations.NullMarked;
