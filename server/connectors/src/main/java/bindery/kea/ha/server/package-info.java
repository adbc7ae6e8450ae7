/** Polls the Kea servers and reads their leases, through their HA listeners. */
@NullMarked
package bindery.kea.ha.server;

import org.jspecify.annotations.NullMarked;
