/**
 * The background jobs, which run in bounded steps: re-homing, sweeps, source removal and the purge.
 * Start with {@code JobCommandApplier}.
 */
@NullMarked
package bindery.store.apply.job;

import org.jspecify.annotations.NullMarked;
