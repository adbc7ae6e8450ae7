package bindery.deploy.soak;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.simulator.world.Grant;
import bindery.simulator.world.Leaseholder;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Population;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/**
 * Simulates a constant number of customers, each with an address and a prefix. At half of its
 * lifetime, a customer renews, releases or vanishes. A new DUID replaces each one that leaves, so
 * that anything which is kept for each client would pile up. Not thread-safe.
 */
final class SoakCustomers implements AutoCloseable {
  static final List<Integer> PORTS = List.of(1, 2);
  static final int LIFETIME_SECONDS = 120;

  private static final int COUNT = 2_000;
  private static final int RELEASE_PERCENT = 10;
  private static final int VANISH_PERCENT = 10;
  private static final int NEW_LINE_PERCENT = 5;

  private final DhcpTransport transport;
  private final Random random;
  private final Ledger<Grant> ledger;
  private final Population<Client> customers;
  private int created;
  private long exchanges;

  private static final class Client extends Leaseholder<Grant> {
    final DhcpClient dhcp;
    final Customer neighbor;
    int line; // ends the remote-ID

    Client(int number, Ledger<Grant> ledger) {
      super(number, ledger);
      dhcp = new DhcpClient(DhcpClient.numberedDuid(number), List.of(Ia.address(1), Ia.prefix(1)));
      // A link-local address has room for only 16 bits of the number.
      neighbor = new Customer(1 + number % 0xffff, linkOf(number));
    }
  }

  /** Prepares customers who arrive evenly during the first renewal time. */
  SoakCustomers(long seed, Ledger<Grant> ledger) throws IOException {
    transport = DhcpTransport.ofRelay(0, List.of(KeaConfig.LOCAL_ADDRESS));
    random = new Random(seed);
    this.ledger = ledger;
    customers = new Population<>(number -> new Client(number, ledger));
    for (int index = 0; index < COUNT; index++) {
      customers.get(created++).askAt(now() + (long) index * LIFETIME_SECONDS / 2 / COUNT);
    }
  }

  /** Runs the exchanges that are due. */
  void serve() throws IOException {
    ledger.forgetBefore(now() - FeedObserver.DELAY_SECONDS_MAX);
    for (Client client : customers.due(now())) {
      play(client);
    }
  }

  private void play(Client client) throws IOException {
    if (client.grants().isEmpty()) {
      request(client, RawDhcpMessage.SOLICIT);
      return;
    }

    int roll = random.nextInt(100);
    if (roll < RELEASE_PERCENT) {
      exchange(client, RawDhcpMessage.RELEASE);
      client.release(now());
    }
    if (roll < RELEASE_PERCENT + VANISH_PERCENT) {
      customers.remove(client);
      request(customers.get(created++), RawDhcpMessage.SOLICIT);
    } else {
      client.line += random.nextInt(100) < NEW_LINE_PERCENT ? 1 : 0;
      request(client, RawDhcpMessage.RENEW);
    }
  }

  private void request(Client client, int type) throws IOException {
    List<DhcpLease> granted = exchange(client, type);
    assertThat(granted).as("the leases of customer %d", client.number()).hasSize(2);
    long now = now();
    for (DhcpLease lease : granted) {
      client.accept(
          new Grant(
              lease.key(),
              client.dhcp.duid(),
              client.neighbor.route(),
              true,
              now,
              now + lease.validSeconds()));
    }
  }

  @CanIgnoreReturnValue
  private List<DhcpLease> exchange(Client client, int type) throws IOException {
    exchanges++;
    SimulatedRelayHop hop = client.neighbor.hop("line-" + client.number() + "-" + client.line);
    return client.dhcp.accept(transport.exchange(client.dhcp.message(type).via(List.of(hop))));
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }

  @Override
  public String toString() {
    return "%,d exchanges of %,d customers".formatted(exchanges, created);
  }

  @Override
  public void close() {
    transport.close();
  }
}
