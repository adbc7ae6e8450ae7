package bindery.routes.kernel;

/**
 * Describes the addition, replacement or removal of one kernel route.
 *
 * @param expires seconds until the route expires; {@link KernelRoute#NEVER} if it is permanent;
 *     ignored for a removal
 * @param isAddress whether it has the protocol number and metric of routes to leased addresses
 */
public record RouteChange(Kind kind, Route route, long expires, boolean isAddress) {
  /**
   * The metric of this program's routes. Manual routes default to 1024, so they take precedence.
   * The kernel distinguishes routes to one prefix by metric, so a manual route is never replaced.
   */
  public static final int METRIC = 2_048;

  /** Unassigned in Debian's list, and no neighbor of 154, which a second service would choose. */
  public static final int ADDRESS_PROTOCOL = 164;

  public enum Kind {
    ADD("add"),
    /** Changes the next hop, interface or expiry of an existing route. */
    REPLACE("replace"),
    REMOVE("del");

    private final String keyword;

    Kind(String keyword) {
      this.keyword = keyword;
    }
  }

  /**
   * Returns the protocol number of a service's routes to addresses or to prefixes. They differ, so
   * that a routing daemon that selects the prefixes by their number announces no addresses.
   */
  public static int protocol(int serviceProtocol, boolean isAddress) {
    if (!isAddress) {
      return serviceProtocol;
    }
    return serviceProtocol == ADDRESS_PROTOCOL ? ADDRESS_PROTOCOL + 1 : ADDRESS_PROTOCOL;
  }

  /**
   * Returns the metric of a service's routes to addresses or to prefixes. All services on a host
   * share the protocol number for addresses, so each recognizes its own by the metric.
   */
  public static int metric(int serviceProtocol, boolean isAddress) {
    return isAddress ? METRIC + serviceProtocol : METRIC;
  }

  /**
   * Returns a line for {@code ip -6 -batch}: {@code route add 3fff:0:100::/56 via fe80::1 dev eth1
   * proto 154 metric 2048 expires 7265 onlink}.
   *
   * <p>A link-local next hop gets {@code onlink}. Without it, BIRD rejects the route while the
   * port's own link-local address is missing or tentative, and looks again only at its next scan. A
   * global next hop does not get it, because the kernel may then refuse the route if ports share a
   * network.
   *
   * @param protocol the routing protocol number of this program's routes; other routes are never
   *     removed
   * @param host supplies the index of an interface whose name cannot be written in a batch
   */
  public String toBatchLine(int protocol, InterfaceSnapshot host) {
    String device = host.batchName(route.device());
    return "route "
        + kind.keyword
        + " "
        + route.prefix()
        + (kind == Kind.REMOVE ? "" : " via " + route.nextHop() + " dev " + device)
        + route.tableArgument()
        + " proto "
        + protocol(protocol, isAddress)
        + " metric "
        + metric(protocol, isAddress)
        + (kind == Kind.REMOVE || expires == KernelRoute.NEVER ? "" : " expires " + expires)
        + (kind != Kind.REMOVE && route.nextHop().isLinkLocal() ? " onlink" : "");
  }
}
