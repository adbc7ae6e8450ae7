/** Makes the cluster equal to Kea, by correcting single leases and by reconciling all. */
@NullMarked
package bindery.kea.ha.reconcile;

import org.jspecify.annotations.NullMarked;
