/**
 * Implements {@code bindery lease} and {@code bindery relay}. The node parses and formats the
 * identifiers; these commands only print them.
 */
@NullMarked
package bindery.cli.lookup;

import org.jspecify.annotations.NullMarked;
