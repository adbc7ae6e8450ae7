/**
 * The gRPC server of a node: connection limits, authorization, message size limits and error
 * mapping.
 *
 * <p>{@code ApiServer} hosts the feed, watch and admin services, without depending on them.
 */
@NullMarked
package bindery.grpc;

import org.jspecify.annotations.NullMarked;
