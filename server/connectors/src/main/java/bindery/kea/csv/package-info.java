/**
 * Reads and follows Kea's lease files.
 *
 * <p>A cleaned-up lease file is sent by client ({@code SortedRows}). The cost is that the file is
 * read twice, and that sorting takes up to 64 MiB of heap.
 */
@NullMarked
package bindery.kea.csv;

import org.jspecify.annotations.NullMarked;
