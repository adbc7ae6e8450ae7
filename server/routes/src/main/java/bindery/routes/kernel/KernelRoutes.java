package bindery.routes.kernel;

import bindery.model.Ipv6Prefix;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Reads and changes the kernel's IPv6 routes in all routing tables. A read may run beside any other
 * call.
 */
public interface KernelRoutes {
  record Refusal(RouteChange.Kind kind, Ipv6Prefix prefix, String reason) {
    /** Returns whether the table already has a route with the same prefix and metric. */
    public boolean isDuplicate() {
      return reason.equals("File exists");
    }
  }

  /** Reads all routes, including foreign ones. A failure may come after some were received. */
  void read(Consumer<KernelRoute> receiver) throws IOException;

  /** Reads only the routes with this program's protocol numbers, which the kernel selects. */
  void readOwn(Consumer<KernelRoute> receiver) throws IOException;

  /**
   * Applies changes in order.
   *
   * @param next supplies at most the given number of changes; an empty list after the last
   * @return the refused changes, except removals of absent routes
   * @throws IOException if the result of the changes is unknown
   */
  List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException;
}
