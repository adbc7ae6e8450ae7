/**
 * Provides the fixtures that all system tests share. The sub-packages run the cluster, the feeders,
 * Kea, DHCP clients, routers and the network. This package installs the packaged program and reads
 * the commands in the manual.
 *
 * <p>Put a new system test in the package of its subject. {@code SharedNetworkFallbackIT} is a
 * short example with Kea, a node, HAProxy and a router.
 *
 * <p>{@code Testbed.run} needs root. It runs the scenario in another JVM with private namespaces,
 * so fixed addresses and ports are safe. A test that needs only nodes and feeders uses {@code
 * Cluster} directly, and runs as any user. To share a cluster between tests, keep it in a static
 * field with JUnit's {@code AutoClose} annotation.
 *
 * <ul>
 *   <li>To run nodes and feeders, use {@code Cluster}, {@code Node} and {@code
 *       Testbed.startFeeder}.
 *   <li>To configure and run Kea, use {@code KeaConfig}, {@code KeaSubnet}, {@code HaRelationship}
 *       and {@code KeaServer}.
 *   <li>To get leases, use {@code Customers}. Use {@code DhcpClient} for single messages, and
 *       {@code DhcpLoadGenerator} for load.
 *   <li>To install and check routes, use {@code Router} and {@code Haproxy}.
 *   <li>To judge answers, routes or history by Kea's replies, use {@code bindery.simulator.world}.
 *   <li>To add hosts, use {@code NetworkNamespace}. Use {@code SimulatedNetwork} to partition
 *       nodes, and {@code KeaHostNamespaces} for Kea pairs.
 *   <li>To change clocks, use {@code SimulatedTime} and {@code KeaServer.useClock}.
 * </ul>
 *
 * <p>A command from the package costs about a second of CPU time. So run setup and polling commands
 * in the test's JVM, with {@code PackagedProgram.inProcess} or {@code Testbed.bindery}. Run the
 * command that the test is about from the package.
 *
 * <p>Extend these classes instead of adding another launcher. Take the expected result from Kea or
 * its replies, never from Bindery; {@code KeaLeaseJudge} is an example. To see a new test fail on
 * an earlier version, add {@code -Dtestbed.launcher=PATH} with that version's {@code bin/bindery}.
 */
@NullMarked
package bindery.deploy.testbed;

import org.jspecify.annotations.NullMarked;
