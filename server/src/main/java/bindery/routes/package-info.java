/**
 * The routes of a relay to the prefixes that are delegated behind it: which they are, and how the
 * kernel of a Linux relay comes to have them and keeps them.
 *
 * <p>{@link bindery.routes.RouteService} runs the parts. {@link bindery.routes.FollowedDelegations}
 * queries the servers. {@link bindery.routes.DelegationTable} merges their messages, and {@link
 * bindery.routes.RouteMaker} computes each route. {@link bindery.routes.RoutePlan} compares the
 * routes with those of the kernel, and {@link bindery.routes.KernelRoutes} applies the difference.
 * The package depends on no part of a node, so that the Debian package for relays stays small.
 */
@NullMarked
package bindery.routes;

import org.jspecify.annotations.NullMarked;
