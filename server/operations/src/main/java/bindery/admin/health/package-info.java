/**
 * Evaluates the health of a node, of the cluster and of each source. Start with {@code
 * ReplicaHealthChecks} and {@code SourceDiagnostics}.
 */
@NullMarked
package bindery.admin.health;

import org.jspecify.annotations.NullMarked;
