/** Exports the state of the store, the replica and the health checks as metrics. */
@NullMarked
package bindery.admin.metrics;

import org.jspecify.annotations.NullMarked;
