/** Holds the Netty helpers that the HTTP and leasequery servers share. */
@NullMarked
package bindery.net;

import org.jspecify.annotations.NullMarked;
