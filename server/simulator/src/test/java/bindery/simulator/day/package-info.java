/**
 * Draws a day from a seed, and plays it. {@link bindery.simulator.day.EventKind} lists what can
 * happen, and {@link bindery.simulator.day.Site} holds the clients, hosts and routers that it
 * happens to.
 */
@NullMarked
package bindery.simulator.day;

import org.jspecify.annotations.NullMarked;
