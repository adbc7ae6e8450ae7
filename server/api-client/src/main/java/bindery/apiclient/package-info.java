/**
 * Blocking clients of a node's gRPC API.
 *
 * <p>{@code ServerList} fails over to the next node when one does not answer, and converts failures
 * to {@code ApiException}.
 */
@NullMarked
package bindery.apiclient;

import org.jspecify.annotations.NullMarked;
