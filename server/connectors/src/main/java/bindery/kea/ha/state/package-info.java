/** Holds what all parts of the HA connector share: its clocks, its gap and its metrics. */
@NullMarked
package bindery.kea.ha.state;

import org.jspecify.annotations.NullMarked;
