/**
 * Tests a cluster that is fed by a real Kea server with simulated relays and clients. Whichever
 * processes are killed, every node must eventually return the leases that Kea itself reports.
 */
@NullMarked
package bindery.deploy.kea;

import org.jspecify.annotations.NullMarked;
