package bindery.deploy.outage;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.SimulatedTime;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs the host that does not serve the customers, on a {@link BadDay} with a single Kea server.
 * Its feeder has the same source and name as that of the serving host.
 */
final class BadDaySpareHost {
  // A feeder takes over after grants to ten clients. Two groups of test clients stay below that.
  private static final int TEST_CLIENTS = 3;
  private static final int CUSTOMERS_AFTER_MOVE = 20;

  private final Testbed testbed;
  private final BadDay day;
  private final SimulatedTime time;
  private final BadDayCustomers customers;
  private @Nullable BadDayKeaHost host;
  private long bootNanos;

  BadDaySpareHost(Testbed testbed, BadDay day, SimulatedTime time, BadDayCustomers customers) {
    this.testbed = testbed;
    this.day = day;
    this.time = time;
    this.customers = customers;
  }

  /** Starts or restarts Kea with the other host's leases, and starts the feeder unless it runs. */
  void bootAsCopyOf(BadDayKeaHost original) throws IOException {
    host().killKea();
    host().copyLeaseFileFrom(original);
    host().startKea();
    host().startFeedersBesideAnotherHost();
    bootNanos = System.nanoTime();
  }

  /** Returns the real time since {@link #bootAsCopyOf}. */
  Duration uptime() {
    return Duration.ofNanos(System.nanoTime() - bootNanos);
  }

  void serveTestClients() throws IOException {
    for (int count = 0; count < TEST_CLIENTS; count++) {
      customers.addTestClient(host());
    }
  }

  /**
   * Takes over the leases of a host whose Kea has stopped, and serves new customers. That host
   * becomes the spare. Nobody reloads a feeder.
   *
   * @return the host that now serves the customers
   */
  BadDayKeaHost replace(BadDayKeaHost former) throws IOException {
    bootAsCopyOf(former);
    BadDayKeaHost serving = host();
    host = former;
    for (int count = 0; count < CUSTOMERS_AFTER_MOVE; count++) {
      customers.add(serving);
    }
    return serving;
  }

  private BadDayKeaHost host() throws IOException {
    if (host == null) {
      host = new BadDayKeaHost(testbed, day, 2, time);
    }
    return host;
  }
}
