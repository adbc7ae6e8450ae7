/**
 * Models Kea 3: its leases, its files, its HA updates and a hot-standby pair. The system test
 * {@code KeaModelIT} compares the model with a real Kea.
 */
@NullMarked
package bindery.simulator.kea;

import org.jspecify.annotations.NullMarked;
