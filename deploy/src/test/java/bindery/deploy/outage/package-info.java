/**
 * Tests that a rebooted router gets its routes on generated days with outages of Kea, the feeders
 * and the nodes.
 *
 * <p>{@code deploy/fault days} runs a real Kea or a pair, either feeder, three nodes, and customers
 * who renew or vanish without a Release. {@code BadDay} describes a day, and {@code BadDayRun}
 * plays and judges it. {@code deploy/fault days feeder-stopped} runs {@code StoppedFeederLong},
 * whose feeder outage outlasts the leases.
 */
@NullMarked
package bindery.deploy.outage;

import org.jspecify.annotations.NullMarked;
