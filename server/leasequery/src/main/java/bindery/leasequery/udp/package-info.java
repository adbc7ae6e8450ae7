/** Leasequery over UDP (RFC 5007). */
@NullMarked
package bindery.leasequery.udp;

import org.jspecify.annotations.NullMarked;
