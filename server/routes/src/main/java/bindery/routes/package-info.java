/**
 * Keeps the kernel routes of a Linux relay in sync with the prefixes delegated behind it.
 *
 * <p>{@code RouteService} runs the parts. {@code DelegationSync} queries the servers, {@code
 * DelegationTable} merges their messages, and {@code RouteCalculator} computes each route. {@code
 * RoutePlan} compares the routes with the kernel's, and {@code KernelRoutes} applies the
 * difference.
 */
@NullMarked
package bindery.routes;

import org.jspecify.annotations.NullMarked;
