/**
 * Reads and follows Kea's lease files.
 *
 * <p>A cleaned-up lease file is sent by client ({@code SortedRows}). The cost is that the file is
 * read twice, and that sorting takes up to 64 MiB of heap. {@code RelayInfoScanner} is a second,
 * faster reader for the JSON that Kea writes, so a test must keep the two JSON readers equal.
 * Without it, an import of 100,000 rows into one node takes about 1.1 times the CPU time of the
 * feeder and the node.
 */
@NullMarked
package bindery.kea.csv;

import org.jspecify.annotations.NullMarked;
