/**
 * Reads and creates the recordings of released versions, for the compatibility tests. The README of
 * the test resource {@code released} describes them.
 */
@NullMarked
package bindery.released;

import org.jspecify.annotations.NullMarked;
