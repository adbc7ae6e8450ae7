package bindery.routes;

import bindery.routes.kernel.KernelRoutes;
import java.io.IOException;

/**
 * Reads the kernel's routes into a {@link RoutePlan}. Only {@link #readForeign} may run beside
 * {@link #readOwn}, or while changes are applied.
 */
record KernelRouteReader(RoutePlan plan, KernelRoutes kernel) {
  /** Reads this program's routes and the foreign ones in one pass. */
  void readAll() throws IOException {
    ForeignRouteScan scan = plan.beginScan();
    plan.beginListing();
    kernel.read(
        route -> {
          plan.recordOwnRoute(route);
          plan.recordForeignRoute(scan, route);
        });
    plan.endListing();
    plan.endScan(scan);
  }

  void readOwn() throws IOException {
    plan.beginListing();
    kernel.readOwn(plan::recordOwnRoute);
    plan.endListing();
  }

  void readForeign(ScanPause pause) throws IOException {
    ForeignRouteScan scan = plan.beginScan();
    kernel.read(
        route -> {
          pause.awaitResume();
          plan.recordForeignRoute(scan, route);
        });
    plan.endScan(scan);
  }
}
