/** Active leasequery (RFC 7653) on a TCP connection. */
@NullMarked
package bindery.leasequery.active;

import org.jspecify.annotations.NullMarked;
