/**
 * The stored format: column families, keys, and the encoding of rows. Start with {@code Schema}.
 */
@NullMarked
package bindery.store.row;

import org.jspecify.annotations.NullMarked;
