package bindery.routes;

import bindery.model.Ipv6Prefix;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Reads and changes the IPv6 routes of the kernel, in all tables. One thread. */
interface KernelRoutes {
  /** A change that the kernel refused, and its word for why. */
  record Refusal(Ipv6Prefix prefix, String reason) {}

  /**
   * Reads all routes, whoever set them.
   *
   * @throws IOException if that fails; some may have been handed out by then
   */
  void read(Consumer<HeldRoute> receiver) throws IOException;

  /**
   * Changes routes, in the order in which they come.
   *
   * @param next the next changes, at most as many as it is asked for; empty behind the last
   * @return those that were refused; not those that removed what was gone already
   * @throws IOException if it is not known what became of them
   */
  List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException;

  /**
   * How many routes there are, cheaply: another number says that some came or went.
   *
   * @throws IOException if the system does not tell
   */
  long count() throws IOException;
}
