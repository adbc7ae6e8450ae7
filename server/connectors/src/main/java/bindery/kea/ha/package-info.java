/**
 * The connector that acts as a backup server in Kea's high-availability protocol.
 *
 * <p>{@code HaConnector} runs the parts. {@code HaEndpoint} receives Kea's requests, {@code HaFeed}
 * sends the leases to the cluster, and {@code KeaReconciler} compares the cluster with Kea.
 *
 * <p>Kea's updates can be missing, reordered or outdated. Each case has a detector, and is resolved
 * by a lookup of that lease ({@code LeaseRechecker}) or by a reconciliation.
 *
 * <table>
 * <caption>Uncertain updates</caption>
 * <tr><th>case</th><th>detected by</th><th>resolved by</th></tr>
 * <tr><td>updates are missing in the cluster</td>
 *     <td>{@code GapTracker}</td><td>a reconciliation</td></tr>
 * <tr><td>two updates of a lease arrived out of order</td>
 *     <td>{@code ReorderDetector}</td><td>a lookup</td></tr>
 * <tr><td>Kea reverted to an older lease, or the cluster rejected an end as stale</td>
 *     <td>{@code LeaseRollbackDetector}</td><td>a lookup</td></tr>
 * <tr><td>the same, before the connector restarted</td>
 *     <td>{@code StaleLeaseProbe}</td><td>a lookup</td></tr>
 * <tr><td>a crash lost an update of the same second as a committed one</td>
 *     <td>{@code LeaseRollbackDetector}</td><td>a lookup</td></tr>
 * <tr><td>one server ended a lease that its partner still holds</td>
 *     <td>{@code EndedLeaseBuffer}</td><td>the reconciliation that finds it</td></tr>
 * <tr><td>a lease changed in the second in which it was read</td>
 *     <td>{@code RecentGrantTracker}</td><td>the next reconciliation</td></tr>
 * <tr><td>one server holds leases that no other knows</td>
 *     <td>{@code UnsyncedServerTracker}</td><td>no sweep without that server</td></tr>
 * <tr><td>Kea grants leases without sending updates</td>
 *     <td>{@code UnreportedLeaseDetector}</td><td>more frequent reconciliations</td></tr>
 * </table>
 */
@NullMarked
package bindery.kea.ha;

import org.jspecify.annotations.NullMarked;
