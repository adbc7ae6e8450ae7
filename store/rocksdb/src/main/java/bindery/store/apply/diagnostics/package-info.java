/**
 * Statistics about each source that a node collects in memory while it applies entries. They are
 * not replicated, and change no row.
 */
@NullMarked
package bindery.store.apply.diagnostics;

import org.jspecify.annotations.NullMarked;
