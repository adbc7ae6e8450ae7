package bindery.deploy.outage;

import bindery.deploy.testbed.process.SimulatedTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Advances the time of a {@link BadDay}, in which customers arrive and renew.
 *
 * @param hosts the hosts that serve the customers. A move replaces the first
 */
record BadDayTraffic(
    SimulatedTime time,
    BadDayCluster cluster,
    BadDayCustomers customers,
    List<BadDayKeaHost> hosts,
    BadDayChecks checks) {
  /** Time skips in steps that are too small for the cluster to take them for an outage. */
  static final Duration STEP = Duration.ofSeconds(30);

  /** Lets the first running Kea, if any, serve all ports. Then waits for its grants. */
  void pass(Duration duration) throws IOException {
    Optional<BadDayKeaHost> server = hosts.stream().filter(BadDayKeaHost::isKeaRunning).findFirst();
    serve(duration, port -> server);
    checks.awaitDelivery();
  }

  /** Lets time pass, in which each port that has a server gains one customer per step. */
  void serve(Duration duration, IntFunction<Optional<BadDayKeaHost>> serverOfPort)
      throws IOException {
    for (long step = duration.dividedBy(STEP); step > 0; step--) {
      time.skip(STEP);
      if (cluster.hasQuorum()) {
        cluster.awaitClusterTime();
      }
      for (int count = 0; count < BadDay.PORTS.size(); count++) {
        int port = customers.nextPort();
        Optional<BadDayKeaHost> server = serverOfPort.apply(port);
        if (server.isPresent()) {
          customers.renewDue(server.get(), port);
          customers.add(server.get());
        } else {
          customers.skipNext();
        }
      }
    }
    for (BadDayKeaHost host : hosts) {
      if (host.isKeaRunning() && host.clock().isRight()) {
        host.reclaimLeases();
      }
    }
  }
}
