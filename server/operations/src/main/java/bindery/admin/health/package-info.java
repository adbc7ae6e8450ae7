/**
 * Evaluates the health of a node, of the cluster and of each source. Start with {@code
 * ReplicaHealthChecks} and {@code SourceDiagnostics}.
 *
 * <p>A source is disconnected after {@code FeederTracker.DISCONNECTED_AFTER}, whatever the cause.
 * The cost is that a killed feeder is reported only then, although its node knows at once. Only
 * {@code bindery source remove} makes the cluster forget that a source has had a long-running
 * feeder.
 *
 * <p>From the {@code NodeReport} in each peer heartbeat, every node computes the cluster's state
 * ({@code ClusterHealth}) and finds sources that are disconnected or behind ({@code
 * FeederTracker}). {@code OutdatedDataDetector} decides when load balancers should prefer the
 * DHCPv6 server.
 *
 * <p>{@code SourceDiagnostics} turns the findings of the Kea feeders and the other evidence into
 * source warnings. {@code SourceWarning.Kind} declares each as a {@code ProblemType}.
 *
 * <p>Each {@code HealthCheck} carries its problems. Together they are the one list that {@code
 * bindery health}, the console and the metric {@code bindery_problem} show. {@code ProblemMonitor}
 * finds those that need a search or a history ({@code UnlinkedLeaseFinder}, {@code
 * MissedRenewalFinder}, {@code RequestorDiagnostics}), and delays those that a feeder usually
 * repairs ({@code RepairGracePeriod}).
 */
@NullMarked
package bindery.admin.health;

import org.jspecify.annotations.NullMarked;
