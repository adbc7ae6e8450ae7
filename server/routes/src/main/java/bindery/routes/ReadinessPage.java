package bindery.routes;

import bindery.http.PageResponse;
import bindery.util.Plural;

/** Builds the route service's {@code /readyz} page. */
final class ReadinessPage {
  private ReadinessPage() {}

  /**
   * Returns status 503 if the service cannot work, or if prefixes are delegated and none has a
   * route. Some prefixes without a route are normal, for example those of PPP sessions that are
   * down.
   *
   * @param problem why the service cannot work; empty if it can
   * @param skipped the number of delegated prefixes for which the service wants no route
   */
  static PageResponse page(String problem, RoutePlan.Stats stats, int skipped) {
    int missing = skipped + stats.failing();
    String detail =
        missing == 0
            ? ""
            : Plural.of(missing, "delegated prefix has", "delegated prefixes have")
                + " no route; see the log\n";
    return problem.isEmpty() && (missing == 0 || stats.routes() > 0)
        ? PageResponse.text(PageResponse.OK, "ready\n" + detail)
        : PageResponse.text(
            PageResponse.UNAVAILABLE,
            "not ready\n" + (problem.isEmpty() ? "" : problem + "\n") + detail);
  }
}
