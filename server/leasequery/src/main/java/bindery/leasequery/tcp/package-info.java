/** Accepts, reads and closes TCP connections (RFC 5460), with TLS and the PROXY protocol. */
@NullMarked
package bindery.leasequery.tcp;

import org.jspecify.annotations.NullMarked;
