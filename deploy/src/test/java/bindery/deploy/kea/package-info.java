/**
 * Tests a cluster that is fed by a real Kea server with simulated relays and clients. Whichever
 * processes are killed, every node must eventually return the leases that Kea itself reports.
 *
 * <p>{@link bindery.deploy.testbed.kea.KeaTestbed} runs a {@link
 * bindery.deploy.testbed.kea.KeaProcess}, three {@link
 * bindery.deploy.testbed.cluster.KeaTestbedNode}s and their feeders in private namespaces. {@link
 * bindery.deploy.testbed.client.DhcpLoadGenerator} drives the {@link
 * bindery.deploy.testbed.client.SimulatedDhcpClient}s, {@link
 * bindery.deploy.kea.RandomProcessKiller} kills and restarts processes, and {@link
 * bindery.deploy.judge.KeaLeaseComparison} compares the nodes' answers with Kea's leases. The tests
 * do not use Bindery's own code.
 */
@NullMarked
package bindery.deploy.kea;

import org.jspecify.annotations.NullMarked;
