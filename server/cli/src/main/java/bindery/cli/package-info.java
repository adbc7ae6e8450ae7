/**
 * The {@code bindery} program. {@code Main} is the entry point, and {@code Commands} builds the
 * command tree.
 */
@NullMarked
package bindery.cli;

import org.jspecify.annotations.NullMarked;
