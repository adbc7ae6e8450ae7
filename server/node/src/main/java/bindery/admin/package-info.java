/** The gRPC admin service, and the status, health checks and metrics of a node. */
@NullMarked
package bindery.admin;

import org.jspecify.annotations.NullMarked;
