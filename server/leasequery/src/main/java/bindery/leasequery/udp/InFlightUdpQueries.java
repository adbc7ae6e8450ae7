package bindery.leasequery.udp;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks the UDP queries in flight, in total and per requestor. Not thread-safe. */
final class InFlightUdpQueries {
  private final int maxQueries;
  private final Set<UdpQuery.Identity> inFlight = new HashSet<>();
  private final Map<InetAddress, Integer> countByRequestor = new HashMap<>();

  InFlightUdpQueries(int maxQueries) {
    this.maxQueries = maxQueries;
  }

  boolean isFull() {
    return inFlight.size() >= maxQueries;
  }

  int countFor(InetAddress requestor) {
    return countByRequestor.getOrDefault(requestor, 0);
  }

  boolean contains(UdpQuery query) {
    return inFlight.contains(query.identity());
  }

  void add(UdpQuery query) {
    inFlight.add(query.identity());
    countByRequestor.merge(query.from().getAddress(), 1, Integer::sum);
  }

  void remove(UdpQuery query) {
    inFlight.remove(query.identity());
    countByRequestor.computeIfPresent(
        query.from().getAddress(), (requestor, count) -> count > 1 ? count - 1 : null);
  }
}
