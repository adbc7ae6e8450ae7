/**
 * The gRPC service that streams lease changes to programs, from an in-memory buffer of recent
 * changes.
 */
@NullMarked
package bindery.watch;

import org.jspecify.annotations.NullMarked;
