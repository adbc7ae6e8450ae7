package bindery.deploy.outage;

import static bindery.deploy.outage.BadDayKeaConfig.CHANGED_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayKeaConfig.INITIAL_PREFIX_LENGTH;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.simulator.world.Leaseholder;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Population;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * Lets customers each get one prefix through a relay, and then renew it or vanish without a
 * Release.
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
  private final Ledger<PrefixGrant> ledger = new Ledger<>();
  private final Population<Leaseholder<PrefixGrant>> customers =
      new Population<>(number -> new Leaseholder<>(number, ledger));
  private int prefixLength = INITIAL_PREFIX_LENGTH;
  private int customerCount;

  BadDayCustomers(SimulatedTime time, BadDay day) {
    this.time = time;
    random = new Random(day.seed());
    hasOverflowSubnet = day.has(BadDay.Feature.OVERFLOW_SUBNET);
    shortestLifetime = day.shortestLifetime();
  }

  /** Returns the last grant of every lease, even if it has ended or was given up. */
  List<PrefixGrant> allGrants() {
    return ledger.latest();
  }

  /** Returns each customer's last grant, even if it has ended, unless it was given up. */
  List<PrefixGrant> grants() {
    return customers.all().stream().flatMap(it -> it.grants().stream()).toList();
  }

  /** Returns the grants to clients that are no customers, and so need no route. */
  List<PrefixGrant> testGrants() {
    return allGrants().stream().filter(grant -> !grant.isPromised()).toList();
  }

  /** Gives up all grants, and returns the customers who will {@link #connect} again. */
  List<Integer> changePrefixLength() {
    prefixLength = CHANGED_PREFIX_LENGTH;
    List<Integer> returning =
        customers.all().stream().filter(Leaseholder::isPresent).map(Leaseholder::number).toList();
    customers.all().forEach(customer -> customer.abandon(time.now()));
    return returning;
  }

  boolean isInOverflowSubnet(int customer) {
    return hasOverflowSubnet && customer % OVERFLOW_ONE_IN == 0;
  }

  /** Returns the number of the customer who arrives next. */
  int nextNumber() {
    return customerCount;
  }

  int nextPort() {
    return Leaseholder.linkOf(customerCount);
  }

  /** Leaves out the next customer, who finds no server. */
  void skipNext() {
    customerCount++;
  }

  /** Connects a new customer. */
  void add(BadDayKeaHost server) throws IOException {
    int customer = customerCount++;
    connect(server, customer);
    if (random.nextInt(VANISH_ONE_IN) == 0) {
      customers.get(customer).stopRenewing();
    }
  }

  /** Connects test clients, with prefixes that no customer asks for. */
  void addTestClients(BadDayKeaHost server, int count) throws IOException {
    for (int left = count; left > 0; left--) {
      int client = FIRST_TEST_CLIENT + testGrants().size();
      ledger.add(request(server, client, 0, client, false), null);
    }
  }

  /** Connects a test client in the place of a customer whom this server does not know. */
  void addTestClientInPlaceOf(int customer, BadDayKeaHost server) throws IOException {
    ledger.add(request(server, RIVAL_OFFSET + customer, 0, customer, false), null);
  }

  /**
   * Connects a new customer in the place of a grant that this server does not know. The later reply
   * counts, so the earlier grant is given up. Neither customer renews.
   */
  PrefixGrant displace(PrefixGrant earlier, BadDayKeaHost server) throws IOException {
    Leaseholder<PrefixGrant> rival = customers.get(RIVAL_OFFSET + earlier.customer);
    PrefixGrant later = request(server, rival.number(), 0, earlier.customer, true);
    customers.get(earlier.customer).abandon(time.now());
    rival.accept(later);
    rival.stopRenewing();
    return later;
  }

  /** Gets a prefix for a customer who has none. */
  void connect(BadDayKeaHost server, int customer) throws IOException {
    customers.get(customer).accept(request(server, customer, 0, customer, true));
  }

  /** Extends the leases of a port that are past half of their lifetime. */
  void renewDue(BadDayKeaHost server, int port) throws IOException {
    renew(server, port, customers.due(time.now()), Integer.MAX_VALUE);
  }

  /** Extends the leases of a port whose last grants are the oldest, even if they are not due. */
  void renewOldest(BadDayKeaHost server, int port, int count) throws IOException {
    renew(server, port, customers.all(), count);
  }

  private void renew(
      BadDayKeaHost server, int port, List<Leaseholder<PrefixGrant>> candidates, int countMax)
      throws IOException {
    List<PrefixGrant> oldest =
        candidates.stream()
            .filter(Leaseholder::isPresent)
            .flatMap(customer -> customer.grants().stream())
            .filter(grant -> grant.port() == port && grant.isUsedAt(time.now()))
            .sorted(Comparator.comparingLong(PrefixGrant::from))
            .limit(countMax)
            .toList();
    for (PrefixGrant grant : oldest) {
      int number = grant.customer;
      customers
          .get(number)
          .accept(request(server, number, (int) grant.version() + 1, number, true));
    }
  }

  private int lifetimeSeconds(int customer) {
    boolean isShort = customer % SHORT_LIFETIME_ONE_IN == 0;
    return (int) (isShort ? shortestLifetime : BadDayKeaConfig.LIFETIME).toSeconds();
  }

  private PrefixGrant request(
      BadDayKeaHost server, int customer, int serial, int inPlaceOf, boolean isPromised)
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
    DhcpLease lease =
        new Customer(customer, Leaseholder.linkOf(customer)).request(server.address(), type, hint);
    assertThat(lease.key())
        .as("the granted prefix")
        .isEqualTo(DhcpLease.keyOf(address + "/" + length));
    long valid = lease.validSeconds();
    assertThat(valid).as("the valid lifetime").isEqualTo(lifetimeSeconds(customer));
    assertThat(valid - lease.preferredSeconds())
        .as("valid minus preferred lifetime")
        .isEqualTo(serial);
    return new PrefixGrant(customer, isPromised, lease, time.now(), server);
  }

  // Each customer asks for another prefix, so that a Kea that has lost its leases grants none
  // twice. After the length has changed, it asks for another customer's place in the same subnet.
  private String wantedAddress(int customer, int length) {
    int subnet =
        isInOverflowSubnet(customer)
            ? BadDayKeaConfig.OVERFLOW_SUBNET
            : Leaseholder.linkOf(customer);
    int place = prefixLength == INITIAL_PREFIX_LENGTH ? customer : customer + OVERFLOW_ONE_IN;
    int group = place % SAME_ADDRESS_ONE_IN == 0 ? 0 : 0x0110 & (0xffff << (64 - length));
    return "3fff:%d:%x:%x::".formatted(subnet, place, group);
  }
}
