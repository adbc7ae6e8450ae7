/** Connection options and error handling for the commands that call the gRPC API. */
@NullMarked
package bindery.cli.api;

import org.jspecify.annotations.NullMarked;
