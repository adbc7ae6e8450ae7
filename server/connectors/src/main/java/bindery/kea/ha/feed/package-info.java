/** Sends the HA feeder's leases, heartbeats and confirmations to the cluster. */
@NullMarked
package bindery.kea.ha.feed;

import org.jspecify.annotations.NullMarked;
