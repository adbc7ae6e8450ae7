/** The gRPC admin service, which reports the status of a node and changes the cluster. */
@NullMarked
package bindery.admin;

import org.jspecify.annotations.NullMarked;
