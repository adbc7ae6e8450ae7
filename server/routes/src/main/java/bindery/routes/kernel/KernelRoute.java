package bindery.routes.kernel;

import bindery.model.Ipv6Address;

/**
 * Describes an IPv6 route as read from the kernel.
 *
 * @param route its next hop is {@code ::} if it has none or several
 * @param protocol the routing protocol number of its creator, 0..255
 * @param metric lower values are preferred
 * @param expires seconds until it expires, 0 or less if it has expired; {@link #NEVER} if it is
 *     permanent
 */
public record KernelRoute(Route route, int protocol, long metric, long expires) {
  public static final long NEVER = Long.MAX_VALUE;

  public boolean hasSingleNextHop() {
    return !route.nextHop().equals(Ipv6Address.UNSPECIFIED);
  }
}
