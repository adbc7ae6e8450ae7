/** Checks that Kea is set up as its feeder needs, and reports the findings. */
@NullMarked
package bindery.kea.check;

import org.jspecify.annotations.NullMarked;
