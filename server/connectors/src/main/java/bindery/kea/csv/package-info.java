/** Reads and follows Kea's lease files. */
@NullMarked
package bindery.kea.csv;

import org.jspecify.annotations.NullMarked;
