/**
 * Evaluates the health of a node, of the cluster and of each source. Start with {@code
 * ReplicaHealthChecks} and {@code SourceDiagnostics}.
 *
 * <p>A source is disconnected after {@code FeederTracker.DISCONNECTED_AFTER}, whatever the cause.
 * The cost is that a killed feeder is reported only then, although its node knows at once. Only
 * {@code bindery source remove} makes the cluster forget that a source has had a long-running
 * feeder.
 */
@NullMarked
package bindery.admin.health;

import org.jspecify.annotations.NullMarked;
