package bindery.deploy.outage;

import static bindery.deploy.outage.BadDayKeaConfig.CHANGED_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayKeaConfig.INITIAL_PREFIX_LENGTH;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.router.ParsedClientData;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates customers who each get one prefix through a relay, and then renew it or vanish without
 * a Release. Records Kea's replies, which alone decide who must have a route.
 */
final class BadDayCustomers {
  private static final int VANISH_ONE_IN = 3;
  // Even, so that these customers are on port 1. They are so few that a router's limit on removals
  // does not protect them.
  private static final int OVERFLOW_ONE_IN = 10;
  // A minority on each port, so that the median lifetime is the long one.
  private static final int SHORT_LIFETIME_ONE_IN = 3;
  // No day has this many customers.
  private static final int FIRST_TEST_CLIENT = 0xf000;

  private final SimulatedTime time;
  private final Random random;
  private final boolean hasOverflowSubnet;
  private final Duration shortestLifetime;
  private final Map<Integer, Grant> grants = new TreeMap<>();
  private final List<Grant> revoked = new ArrayList<>();
  private final Set<Integer> vanishing = new HashSet<>();
  private int prefixLength = INITIAL_PREFIX_LENGTH;
  private int customerCount;
  private int testClientCount;

  /**
   * One reply of Kea. Times are seconds since 1970.
   *
   * @param prefix in the format of {@link ParsedClientData}
   * @param serial the valid minus the preferred lifetime. The customer asks for one more at each
   *     renewal, so an answer shows which grant the cluster has, whatever the clocks say
   * @param end when the customer stops using the prefix
   * @param serverEnd when the lease expires by the server's clock
   */
  record Grant(int customer, String prefix, int serial, long end, long serverEnd) {
    /** Returns the next hop and the interface, as {@code ip route} prints them. */
    String route() {
      return new Customer(customer, port(customer)).route();
    }

    /** Returns the part of this prefix that another customer may have had at the initial length. */
    Optional<String> formerPrefixInside() {
      String former = prefix.substring(0, prefix.lastIndexOf('/') + 1) + INITIAL_PREFIX_LENGTH;
      return former.equals(prefix) ? Optional.empty() : Optional.of(former);
    }

    @Override
    public String toString() {
      return "%s (grant %d, until %s)".formatted(prefix, serial, Instant.ofEpochSecond(end));
    }
  }

  BadDayCustomers(SimulatedTime time, BadDay day) {
    this.time = time;
    random = new Random(day.seed());
    hasOverflowSubnet = day.has(BadDay.Feature.OVERFLOW_SUBNET);
    shortestLifetime = day.shortestLifetime();
  }

  /** Returns each customer's last grant, even if it has ended, unless it was revoked. */
  List<Grant> grants() {
    return List.copyOf(grants.values());
  }

  /** Returns the grants that nobody has used since the prefix length changed. */
  List<Grant> revoked() {
    return List.copyOf(revoked);
  }

  /** Revokes all grants, and returns the customers who will {@link #connect} again. */
  List<Integer> changePrefixLength() {
    prefixLength = CHANGED_PREFIX_LENGTH;
    revoked.addAll(grants.values());
    grants.clear();
    return revoked.stream()
        .map(Grant::customer)
        .filter(customer -> !vanishing.contains(customer))
        .toList();
  }

  boolean isInOverflowSubnet(int customer) {
    return hasOverflowSubnet && customer % OVERFLOW_ONE_IN == 0;
  }

  /** Connects a new customer. */
  void add(BadDayKeaHost server) throws IOException {
    int customer = customerCount++;
    if (random.nextInt(VANISH_ONE_IN) == 0) {
      vanishing.add(customer);
    }
    connect(server, customer);
  }

  /** Connects a client that is no customer, and so needs no route. */
  void addTestClient(BadDayKeaHost server) throws IOException {
    var unused = request(server, FIRST_TEST_CLIENT + testClientCount++, 0);
  }

  /** Gets a prefix for a customer who has none. */
  void connect(BadDayKeaHost server, int customer) throws IOException {
    grants.put(customer, request(server, customer, 0));
  }

  /** Extends the leases that are past half of their lifetime, unless the customer has vanished. */
  void renewDue(BadDayKeaHost server) throws IOException {
    for (Grant grant : grants()) {
      long remaining = grant.end() - time.now();
      if (remaining > 0
          && remaining <= lifetimeSeconds(grant.customer()) / 2
          && !vanishing.contains(grant.customer())) {
        grants.put(grant.customer(), request(server, grant.customer(), grant.serial() + 1));
      }
    }
  }

  private static int port(int customer) {
    return BadDay.PORTS.get(customer % BadDay.PORTS.size());
  }

  private int lifetimeSeconds(int customer) {
    boolean isShort = customer % SHORT_LIFETIME_ONE_IN == 0;
    return (int) (isShort ? shortestLifetime : BadDayKeaConfig.LIFETIME).toSeconds();
  }

  private Grant request(BadDayKeaHost server, int customer, int serial) throws IOException {
    // Renewals are Rebinds, which either server of a pair accepts.
    int type = serial == 0 ? RawDhcpMessage.SOLICIT : RawDhcpMessage.REBIND;
    DhcpLease hint =
        DhcpLease.prefixHint(
            Ia.prefix(1),
            wantedAddress(customer),
            prefixLength,
            lifetimeSeconds(customer) - serial,
            lifetimeSeconds(customer));
    DhcpLease lease = new Customer(customer, port(customer)).request(server.address(), type, hint);
    assertThat(lease.key())
        .as("the granted prefix")
        .isEqualTo(DhcpLease.keyOf(wantedAddress(customer) + "/" + prefixLength));
    long valid = lease.validSeconds();
    assertThat(valid).as("the valid lifetime").isEqualTo(lifetimeSeconds(customer));
    assertThat(valid - lease.preferredSeconds())
        .as("valid minus preferred lifetime")
        .isEqualTo(serial);
    return new Grant(
        customer, lease.key(), serial, time.now() + valid, server.clock().now() + valid);
  }

  // Each customer asks for another prefix, so that a Kea that has lost its leases grants none
  // twice. After the length has changed, it asks for another customer's place in the same subnet.
  private String wantedAddress(int customer) {
    int subnet = isInOverflowSubnet(customer) ? BadDayKeaConfig.OVERFLOW_SUBNET : port(customer);
    int place = prefixLength == INITIAL_PREFIX_LENGTH ? customer : customer + OVERFLOW_ONE_IN;
    return "3fff:%d:%x::".formatted(subnet, place);
  }
}
