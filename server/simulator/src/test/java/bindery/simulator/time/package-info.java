/** Runs programs in virtual time, one task at a time, so that each run takes the same course. */
@NullMarked
package bindery.simulator.time;

import org.jspecify.annotations.NullMarked;
