package bindery.cli;

import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.routes.Route;
import bindery.routes.RouteMaker;
import bindery.routes.RouteRules;
import bindery.wire.ClientData;
import java.io.PrintWriter;
import java.util.List;

/**
 * One command of iproute2 for each delegated prefix, which sets the route that {@link RouteMaker}
 * makes; to run it twice changes nothing.
 *
 * <pre>{@code
 * ip -6 route replace 3fff:0:100::/56 via fe80::1 dev eth1 expires 7265
 * }</pre>
 *
 * {@code expires} is the valid lifetime in seconds, and is left out if that is infinite. A prefix
 * without a route is left out and told of.
 */
final class RouteWriter extends BindingWriter {
  private final RouteMaker maker;
  private final QuerySums sums;

  /**
   * Behind that interface.
   *
   * @param sums count what is left out, and forget it where an answer comes once more
   */
  RouteWriter(PrintWriter out, String interfaceName, RouteRules rules, QuerySums sums) {
    super(out);
    maker = RouteMaker.behind(interfaceName, rules);
    this.sums = sums;
  }

  @Override
  void write(Origin origin, ClientData data) {
    maker.make(
        origin.query().key(),
        data,
        new RouteMaker.Receiver() {
          @Override
          public void route(Route route, long validLifetime) {
            sums.countRoute(LeaseKey.ofPrefix(route.prefix()));
            String expires = validLifetime == DhcpTime.INFINITY ? "" : " expires " + validLifetime;
            out().println("ip -6 route replace " + route + expires);
          }

          @Override
          public void leftOut(LeaseKey prefix, String reason) {
            sums.countLeftOut(origin.query(), prefix, reason);
          }
        });
  }

  @Override
  boolean mayRepeat() {
    return true;
  }

  @Override
  String leftOut() {
    long count = sums.counts().leftOut();
    if (count == 0) {
      return "";
    }
    List<String> named = sums.leftOut();
    return count
        + (count == 1 ? " prefix has" : " prefixes have")
        + " no route: "
        + String.join("; ", named)
        + (count > named.size() ? "; ..." : "");
  }
}
