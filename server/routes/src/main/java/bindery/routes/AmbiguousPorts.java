package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.RouteCalculator.Result;
import bindery.routes.RouteCalculator.Routed;
import bindery.routes.RouteCalculator.Skipped;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the ports that may have a client whose relay data names no port, if its link has had
 * several. Not thread-safe.
 *
 * <p>When the client's own port goes down, another one looks like the only choice. So that port
 * gets the route only after a later exchange of the client, or when all other candidates have left
 * the link. A port has left if it is deleted, or if it is up, has a carrier, and has no address on
 * the link.
 */
final class AmbiguousPorts {
  // Servers report an exchange's age in whole seconds, from the time of the answer.
  private static final int AGE_SLACK_SECONDS = 3;

  private final Map<Ipv6Prefix, Ambiguity> ambiguities = new HashMap<>();

  private record Candidate(String port, Ipv6Address link) {
    boolean hasLeft(InterfaceSnapshot host) {
      return host.findByName(port).isEmpty()
          || (!isDown(host)
              && host.portsOnNetwork(link).stream().noneMatch(other -> other.name().equals(port)));
    }

    boolean isDown(InterfaceSnapshot host) {
      return host.findByName(port).filter(host::isDown).isPresent();
    }
  }

  private record Ambiguity(long exchangeTime, List<Candidate> candidates) {}

  /**
   * Returns the result, unless it is a route to one of several candidates.
   *
   * @param exchangeTime the client's last exchange, in seconds
   * @param links the links whose answers contain the client
   */
  Result filter(
      Ipv6Prefix prefix,
      long exchangeTime,
      List<Ipv6Address> links,
      InterfaceSnapshot host,
      Result result) {
    Set<Candidate> candidates = new LinkedHashSet<>();
    Ambiguity earlier = ambiguities.remove(prefix);
    if (earlier != null && exchangeTime <= earlier.exchangeTime() + AGE_SLACK_SECONDS) {
      earlier.candidates().stream().filter(each -> !each.hasLeft(host)).forEach(candidates::add);
    }
    if (result instanceof Skipped skipped && skipped.cause() == SkipCause.SEVERAL_PORTS) {
      for (Ipv6Address link : links) {
        host.portsOnNetwork(link).stream()
            .filter(port -> port.kind() == HostInterface.Kind.PORT)
            .forEach(port -> candidates.add(new Candidate(port.name(), link)));
      }
    }
    Optional<Candidate> other =
        candidates.stream().filter(each -> !isRouteTo(each, result)).findFirst();
    if (other.isEmpty()) {
      return result;
    }
    ambiguities.put(prefix, new Ambiguity(exchangeTime, List.copyOf(candidates)));
    return result instanceof Routed
        ? new Skipped(
            SkipCause.SEVERAL_PORTS,
            "the relay data has no link-address, and the client may be on "
                + other.get().port()
                + (other.get().isDown(host) ? ", which is down" : ""))
        : result;
  }

  private static boolean isRouteTo(Candidate candidate, Result result) {
    return result instanceof Routed routed && routed.route().device().equals(candidate.port());
  }

  void remove(Ipv6Prefix prefix) {
    ambiguities.remove(prefix);
  }
}
