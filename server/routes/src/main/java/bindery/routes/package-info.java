/**
 * Keeps the kernel routes of a Linux relay in sync with the prefixes delegated behind it.
 *
 * <p>{@code RouteService} runs the parts. {@code DelegationSync} queries each link or relay-ID
 * once, and then subscribes or polls. It pipelines only to nodes ({@code NodeDetector}). {@code
 * DelegationTable} merges the messages, and {@code RouteCalculator} computes each route. {@code
 * RoutePlan} compares the routes with the kernel's, and {@code KernelRouteSync} applies the
 * difference with {@code ip -batch}. While Kea answers instead of the nodes, {@code HolderQueries}
 * asks it about the prefixes that it omits.
 *
 * <p>To find lost and foreign routes, the service follows {@code ip monitor} ({@code
 * RouteMonitor}), and reads the whole table only rarely ({@code RouteReadSchedule}). {@code
 * ScanPause} holds such a scan while routes are changed. Each kind of read takes at most 5% of the
 * time, but waits no longer than a minute. Reads for foreign routes outside the delegated prefixes
 * take 1% of the time. The cost is that a lost route waits while the service lists its own routes.
 *
 * <p>Where an Interface-ID is doubtful, {@code PortChecks} schedules neighbor discovery probes, and
 * {@code NextHopProber} sends them. Many customers use {@code fe80::1}. So the probes ignore an
 * answer from a port on which another client's lease has that next hop. An answer on the indexed
 * port is ignored only if the link-address names another port. If the other lease's port is in
 * doubt too, that lease counts on the port of its link-address, and on its indexed port only if the
 * link-address identifies no port. Leases with equal relay data do not explain each other's
 * answers. The cost is that probes cannot detect a wrong index between two such customers.
 *
 * <p>{@code RouteExplainer} runs the same classes once for one customer, for {@code --explain}.
 * After a change of these rules, run {@code RouteModelTest}, which plays random days against a
 * model kernel.
 */
@NullMarked
package bindery.routes;

import org.jspecify.annotations.NullMarked;
