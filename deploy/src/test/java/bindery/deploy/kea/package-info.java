/**
 * Tests a cluster that is fed by a real Kea server with simulated relays and clients. Whichever
 * processes are killed, every node must eventually return the leases that Kea itself reports.
 *
 * <p>{@link bindery.deploy.kea.KeaTestbed} runs a {@link bindery.deploy.kea.KeaProcess}, three
 * {@link bindery.deploy.kea.KeaTestbedNode}s and their feeders in private namespaces. {@link
 * bindery.deploy.kea.DhcpLoadGenerator} drives the {@link bindery.deploy.kea.SimulatedDhcpClient}s,
 * {@link bindery.deploy.kea.RandomProcessKiller} kills and restarts processes, and {@link
 * bindery.deploy.kea.KeaLeaseComparison} compares the nodes' answers with Kea's leases. The tests
 * do not use Bindery's own code.
 */
@NullMarked
package bindery.deploy.kea;

import org.jspecify.annotations.NullMarked;
