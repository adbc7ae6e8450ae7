/**
 * The node's HTTP port: the web console with its status and lookups, the health checks and the
 * metrics. {@link bindery.console.ConsoleAccess} decides for every request who may see lease data.
 */
@NullMarked
package bindery.console;

import org.jspecify.annotations.NullMarked;
