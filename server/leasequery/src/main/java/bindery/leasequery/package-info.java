/** Starts and stops the leasequery server, and owns its ports. */
@NullMarked
package bindery.leasequery;

import org.jspecify.annotations.NullMarked;
