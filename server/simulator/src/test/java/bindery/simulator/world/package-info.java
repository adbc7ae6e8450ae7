/**
 * Holds what the simulator and the tests with a real Kea share: a {@link
 * bindery.simulator.world.Population} of customers, the {@link bindery.simulator.world.Ledger} of
 * the server's replies to them, and the {@link bindery.simulator.world.Judge} of routes and
 * history. Each test adds only its way to observe Bindery, its tolerances and its excuses.
 *
 * <p>This package uses no code of the product. All times of one ledger have the same clock and
 * unit, which the test chooses. A lease is named {@code KIND/ADDRESS-HEX/LENGTH}. No class is
 * thread-safe.
 */
@NullMarked
package bindery.simulator.world;

import org.jspecify.annotations.NullMarked;
