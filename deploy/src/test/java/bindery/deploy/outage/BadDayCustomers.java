package bindery.deploy.outage;

import static bindery.deploy.outage.BadDayKeaConfig.CHANGED_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayKeaConfig.INITIAL_PREFIX_LENGTH;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.router.ParsedClientData;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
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
  // Nested prefixes with the same address replace each other in the store. Others need a search.
  private static final int SAME_ADDRESS_ONE_IN = 7;
  // No day has this many customers. Added to a customer's number, it keeps the port, the subnet and
  // the lifetime.
  private static final int RIVAL_OFFSET = 30_000;
  private static final int FIRST_TEST_CLIENT = 0xf000;

  private final SimulatedTime time;
  private final Random random;
  private final boolean hasOverflowSubnet;
  private final Duration shortestLifetime;
  private final Map<Integer, Grant> grants = new TreeMap<>();
  private final List<Grant> revoked = new ArrayList<>();
  private final List<Grant> testGrants = new ArrayList<>();
  private final Set<Integer> vanishing = new HashSet<>();
  private int prefixLength = INITIAL_PREFIX_LENGTH;
  private int customerCount;

  /**
   * One reply of Kea. Times are seconds since 1970.
   *
   * @param prefix in the format of {@link ParsedClientData}
   * @param serial the valid minus the preferred lifetime. The customer asks for one more at each
   *     renewal, so an answer shows which grant the cluster has, whatever the clocks say
   * @param end when the customer stops using the prefix
   * @param serverEnd when the lease expires by the server's clock
   * @param server the address of the host that replied
   */
  record Grant(int customer, String prefix, int serial, long end, long serverEnd, String server) {
    int port() {
      return BadDayCustomers.port(customer);
    }

    String duid() {
      return DhcpClient.numberedDuid(customer);
    }

    /** Returns the next hop and the interface, as {@code ip route} prints them. */
    String route() {
      return new Customer(customer, port()).route();
    }

    /** Returns the serial with which an answer gives this prefix to this customer, if it does. */
    OptionalLong serialIn(Map<String, ParsedClientData> answer) {
      ParsedClientData data = answer.get(prefix);
      var lifetimes =
          data != null && data.client().equals(duid()) ? data.leases().get(prefix) : null;
      return lifetimes == null
          ? OptionalLong.empty()
          : OptionalLong.of(lifetimes.valid() - lifetimes.preferred());
    }

    /** Returns true if another prefix lies inside this one. All lengths are multiples of four. */
    boolean containsAnyOf(NavigableSet<String> prefixes) {
      String digits = prefix.substring(0, prefix.indexOf('/') + 1 + length(prefix) / 4);
      return prefixes.subSet(digits, digits + Character.MAX_VALUE).stream()
          .anyMatch(other -> length(other) > length(prefix));
    }

    private static int length(String prefix) {
      return Integer.parseInt(prefix.substring(prefix.lastIndexOf('/') + 1));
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

  /** Returns the grants that were displaced, or given up when the prefix length changed. */
  List<Grant> revoked() {
    return List.copyOf(revoked);
  }

  /** Returns the grants to clients that are no customers, and so need no route. */
  List<Grant> testGrants() {
    return List.copyOf(testGrants);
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

  /** Returns the number of the customer who arrives next. */
  int nextNumber() {
    return customerCount;
  }

  int nextPort() {
    return port(customerCount);
  }

  /** Leaves out the next customer, who finds no server. */
  void skipNext() {
    customerCount++;
  }

  /** Connects a new customer. */
  void add(BadDayKeaHost server) throws IOException {
    int customer = customerCount++;
    if (random.nextInt(VANISH_ONE_IN) == 0) {
      vanishing.add(customer);
    }
    connect(server, customer);
  }

  /** Connects test clients, with prefixes that no customer asks for. */
  void addTestClients(BadDayKeaHost server, int count) throws IOException {
    for (int left = count; left > 0; left--) {
      int client = FIRST_TEST_CLIENT + testGrants.size();
      testGrants.add(request(server, client, 0, client));
    }
  }

  /** Connects a test client in the place of a customer whom this server does not know. */
  void addTestClientInPlaceOf(int customer, BadDayKeaHost server) throws IOException {
    testGrants.add(request(server, RIVAL_OFFSET + customer, 0, customer));
  }

  /**
   * Connects a new customer in the place of a grant that this server does not know. The later reply
   * counts, so the earlier grant is revoked. Neither customer renews.
   */
  Grant displace(Grant earlier, BadDayKeaHost server) throws IOException {
    int customer = RIVAL_OFFSET + earlier.customer();
    Grant later = request(server, customer, 0, earlier.customer());
    grants.remove(earlier.customer());
    revoked.add(earlier);
    grants.put(customer, later);
    vanishing.addAll(List.of(earlier.customer(), customer));
    return later;
  }

  /** Gets a prefix for a customer who has none. */
  void connect(BadDayKeaHost server, int customer) throws IOException {
    grants.put(customer, request(server, customer, 0, customer));
  }

  /** Extends the leases of a port that are past half of their lifetime. */
  void renewDue(BadDayKeaHost server, int port) throws IOException {
    for (Grant grant : renewable(port)) {
      if (grant.end() - time.now() <= lifetimeSeconds(grant.customer()) / 2) {
        renew(server, grant);
      }
    }
  }

  /** Extends the leases of a port whose last grants are the oldest, even if they are not due. */
  void renewOldest(BadDayKeaHost server, int port, int count) throws IOException {
    for (Grant grant : renewable(port).stream().limit(count).toList()) {
      renew(server, grant);
    }
  }

  // The oldest grant is first.
  private List<Grant> renewable(int port) {
    return grants.values().stream()
        .filter(grant -> grant.port() == port && grant.end() > time.now())
        .filter(grant -> !vanishing.contains(grant.customer()))
        .sorted(Comparator.comparingLong(grant -> grant.end() - lifetimeSeconds(grant.customer())))
        .toList();
  }

  private void renew(BadDayKeaHost server, Grant grant) throws IOException {
    int customer = grant.customer();
    grants.put(customer, request(server, customer, grant.serial() + 1, customer));
  }

  private static int port(int customer) {
    return BadDay.PORTS.get(customer % BadDay.PORTS.size());
  }

  private int lifetimeSeconds(int customer) {
    boolean isShort = customer % SHORT_LIFETIME_ONE_IN == 0;
    return (int) (isShort ? shortestLifetime : BadDayKeaConfig.LIFETIME).toSeconds();
  }

  private Grant request(BadDayKeaHost server, int customer, int serial, int inPlaceOf)
      throws IOException {
    int length = server.config().prefixLength();
    String address = wantedAddress(inPlaceOf, length);
    // Renewals are Rebinds, which either server of a pair accepts.
    int type = serial == 0 ? RawDhcpMessage.SOLICIT : RawDhcpMessage.REBIND;
    DhcpLease hint =
        DhcpLease.prefixHint(
            Ia.prefix(1),
            address,
            length,
            lifetimeSeconds(customer) - serial,
            lifetimeSeconds(customer));
    DhcpLease lease = new Customer(customer, port(customer)).request(server.address(), type, hint);
    assertThat(lease.key())
        .as("the granted prefix")
        .isEqualTo(DhcpLease.keyOf(address + "/" + length));
    long valid = lease.validSeconds();
    assertThat(valid).as("the valid lifetime").isEqualTo(lifetimeSeconds(customer));
    assertThat(valid - lease.preferredSeconds())
        .as("valid minus preferred lifetime")
        .isEqualTo(serial);
    return new Grant(
        customer,
        lease.key(),
        serial,
        time.now() + valid,
        server.clock().now() + valid,
        server.address());
  }

  // Each customer asks for another prefix, so that a Kea that has lost its leases grants none
  // twice. After the length has changed, it asks for another customer's place in the same subnet.
  private String wantedAddress(int customer, int length) {
    int subnet = isInOverflowSubnet(customer) ? BadDayKeaConfig.OVERFLOW_SUBNET : port(customer);
    int place = prefixLength == INITIAL_PREFIX_LENGTH ? customer : customer + OVERFLOW_ONE_IN;
    int group = place % SAME_ADDRESS_ONE_IN == 0 ? 0 : 0x0110 & (0xffff << (64 - length));
    return "3fff:%d:%x:%x::".formatted(subnet, place, group);
  }
}
