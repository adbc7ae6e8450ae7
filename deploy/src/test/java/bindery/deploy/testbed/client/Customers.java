package bindery.deploy.testbed.client;

import bindery.deploy.testbed.kea.KeaServer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Connects customers to a Kea server. Only Kea's replies decide which routes they must have. */
public final class Customers {
  private final KeaServer kea;
  private final Map<String, String> routes = new TreeMap<>();
  private int nextNumber = 1;

  public Customers(KeaServer kea) {
    this.kea = kea;
  }

  /** Gets a prefix for each of {@code count} new customers on a port of the router. */
  @CanIgnoreReturnValue
  public Customers connect(int count, int port) throws IOException {
    for (int i = 0; i < count; i++) {
      Customer customer = new Customer(nextNumber++, port);
      routes.put(customer.connect(kea.config().address()).key(), customer.route());
    }
    return this;
  }

  /** Returns the {@link Customer#route} of each granted prefix, by {@link DhcpLease#key}. */
  public Map<String, String> routes() {
    return Map.copyOf(routes);
  }
}
