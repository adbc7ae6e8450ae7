/** The rules that turn a log entry into row changes. Start with {@code LogEntryApplier}. */
@NullMarked
package bindery.store.apply;

import org.jspecify.annotations.NullMarked;
