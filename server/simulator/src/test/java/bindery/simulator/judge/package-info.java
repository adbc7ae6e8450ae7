/**
 * Turns the findings of the {@link bindery.simulator.world.Judge} and the node's warnings into the
 * scores of a day. It knows no rule of the store. Times are true seconds since the start of the
 * day.
 */
@NullMarked
package bindery.simulator.judge;

import org.jspecify.annotations.NullMarked;
