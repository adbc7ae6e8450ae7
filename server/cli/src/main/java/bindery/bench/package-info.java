/**
 * The {@code bindery bench} commands. They generate bindings, measure feeds and queries, and print
 * one JSON object each.
 */
@NullMarked
package bindery.bench;

import org.jspecify.annotations.NullMarked;
