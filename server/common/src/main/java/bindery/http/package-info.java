/**
 * A small Netty HTTP server for read-only pages, with optional HTTPS on the same port and a check
 * of the Host header against DNS rebinding.
 */
@NullMarked
package bindery.http;

import org.jspecify.annotations.NullMarked;
