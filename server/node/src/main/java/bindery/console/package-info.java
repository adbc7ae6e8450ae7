/**
 * The web console: its static files, its lookup endpoints, and the rules for who may see lease data
 * on the HTTP port. {@link bindery.console.ConsoleAccess} makes that decision for every request.
 */
@NullMarked
package bindery.console;

import org.jspecify.annotations.NullMarked;
