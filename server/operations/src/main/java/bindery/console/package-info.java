/**
 * The node's HTTP port: the web console with its status and lookups, the health checks and the
 * metrics. {@link bindery.console.ConsoleAccess} decides for every request who may see lease data.
 *
 * <p>The HTTP port has no login, and Prometheus and load balancers need it in plain text. So the
 * same port also accepts TLS, with client certificates. The cost is that each user installs a
 * certificate in the browser.
 */
@NullMarked
package bindery.console;

import org.jspecify.annotations.NullMarked;
