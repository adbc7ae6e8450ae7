/**
 * Tests that a rebooted router gets its routes on generated days with outages of Kea, the feeders
 * and the nodes.
 */
@NullMarked
package bindery.deploy.outage;

import org.jspecify.annotations.NullMarked;
