package bindery.routes.kernel;

import java.io.IOException;

/** Thrown when this process may not change kernel routes. Retrying does not help. */
public final class RoutesForbiddenException extends IOException {
  private static final long serialVersionUID = 1;

  public RoutesForbiddenException() {
    super(
        "no permission to change routes (expected the capability CAP_NET_ADMIN: run as root, or use"
            + " the bindery-routes service)");
  }
}
