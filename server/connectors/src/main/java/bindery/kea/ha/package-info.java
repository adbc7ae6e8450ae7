/**
 * The feeder that acts as a backup server in Kea's high-availability protocol.
 *
 * <p>{@code KeaHaFeeder} runs the parts, which {@code HaEngine} assembles. {@code listener}
 * receives Kea's updates, and {@code feed} sends them to the cluster. Updates can be missing,
 * reordered or outdated, so {@code reconcile} compares the cluster with what {@code server} reads
 * from Kea: single leases after a conflict, and all leases after a gap. Kea's lease file, if the
 * feeder can read it, only shows which leases to compare. The feeder keeps no record of leases.
 */
@NullMarked
package bindery.kea.ha;

import org.jspecify.annotations.NullMarked;
