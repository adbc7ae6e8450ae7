/**
 * The picocli framework that all Bindery programs share: exit codes, error messages, environment
 * variables and terminal output.
 *
 * <p>A command writes data to standard output and everything else to standard error. It fails by
 * throwing {@code CommandException}.
 */
@NullMarked
package bindery.command;

import org.jspecify.annotations.NullMarked;
