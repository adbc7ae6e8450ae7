/** Parses one Kea lease with its relay data, and converts it to a feed exchange. */
@NullMarked
package bindery.kea.lease;

import org.jspecify.annotations.NullMarked;
