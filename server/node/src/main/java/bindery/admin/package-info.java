/** The gRPC admin service, and the HTTP endpoints for health, metrics and the status page. */
@NullMarked
package bindery.admin;

import org.jspecify.annotations.NullMarked;
