package bindery.cli.print;

import bindery.base.NextHopRule;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.routes.RouteCalculator;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteRules;
import bindery.util.Plural;
import bindery.wire.ClientData;
import java.io.PrintWriter;
import java.util.List;

/**
 * Writes an idempotent {@code ip -6 route replace} command for each delegated prefix, with the
 * route from {@link RouteCalculator}.
 *
 * <pre>{@code
 * ip -6 route replace 3fff:0:100::/56 via fe80::1 dev eth1 expires 7265
 * }</pre>
 *
 * <p>{@code expires} is the valid lifetime in seconds, omitted if infinite. A prefix without a
 * route is skipped and reported.
 */
public final class RouteWriter extends BindingWriter {
  private final RouteCalculator routeBuilder;
  private final QueryTotals totals;
  private final PrintWriter err;

  /**
   * Creates a writer.
   *
   * @param totals tracks the skipped prefixes, and forgets them when an answer is retried
   */
  public RouteWriter(
      PrintWriter out,
      PrintWriter err,
      String interfaceName,
      RouteRules rules,
      QueryTotals totals) {
    super(out);
    this.err = err;
    routeBuilder = RouteCalculator.forInterface(interfaceName, rules);
    this.totals = totals;
  }

  @Override
  void write(Origin origin, ClientData data) {
    routeBuilder.compute(
        origin.query(),
        data,
        new RouteCalculator.Receiver() {
          @Override
          public void route(Route route, long validLifetime) {
            totals.countRoute(LeaseKey.ofPrefix(route.prefix()));
            String expires = validLifetime == DhcpTime.INFINITY ? "" : " expires " + validLifetime;
            out().println("ip -6 route replace " + route + expires);
          }

          @Override
          public void uncertain(Route route) {
            err.println("Warning: " + route + ": " + NextHopRule.UNCERTAIN);
          }

          @Override
          public void skipped(LeaseKey prefix, String reason) {
            totals.countUnrouted(origin.query(), prefix, reason);
          }
        });
  }

  @Override
  public boolean allowsRestart() {
    return true;
  }

  @Override
  public String omissionMessage() {
    long count = totals.counts().unrouted();
    if (count == 0) {
      return "";
    }
    List<String> listed = totals.unroutedPrefixes();
    return Plural.of(count, "prefix has", "prefixes have")
        + " no route: "
        + String.join("; ", listed)
        + (count > listed.size() ? "; ..." : "");
  }
}
