/** Holds what all parts of the HA feeder share: its clocks, its gap and its metrics. */
@NullMarked
package bindery.kea.ha.state;

import org.jspecify.annotations.NullMarked;
