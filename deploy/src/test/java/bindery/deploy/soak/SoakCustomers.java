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
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;

/**
 * Simulates a constant number of customers, each with an address and a prefix, and tells the judges
 * of Kea's replies. At half of its lifetime, a customer renews, releases or vanishes. A new DUID
 * replaces each one that leaves, so that anything which is kept for each client would pile up. Not
 * thread-safe.
 */
final class SoakCustomers implements AutoCloseable {
  static final List<Integer> PORTS = List.of(1, 2);
  static final int LIFETIME_SECONDS = 120;

  private static final int COUNT = 2_000;
  private static final int RENEW_SECONDS = LIFETIME_SECONDS / 2;
  private static final int RELEASE_PERCENT = 10;
  private static final int VANISH_PERCENT = 10;
  private static final int NEW_LINE_PERCENT = 5;
  private static final byte[] RELAY_ID = HexFormat.of().parseHex("0003000102005e100001");

  private final DhcpTransport transport;
  private final Random random;
  private final VersionJudge answers;
  private final VersionJudge routes;
  private final Queue<Turn> turns = new PriorityQueue<>(Comparator.comparingLong(Turn::due));
  private int created;
  private long exchanges;

  /** The next action of a customer, whose line is the remote-ID. */
  private record Turn(long due, int number, int line, DhcpClient client) {
    int port() {
      return PORTS.get(number % PORTS.size());
    }

    // A customer's link-local address has room for only 16 bits of its number.
    Customer neighbor() {
      return new Customer(1 + number % 0xffff, port());
    }
  }

  /** Prepares customers who arrive evenly during the first renewal time. */
  SoakCustomers(long seed, VersionJudge answers, VersionJudge routes) throws IOException {
    transport = DhcpTransport.ofRelay(0, List.of(KeaConfig.LOCAL_ADDRESS));
    random = new Random(seed);
    this.answers = answers;
    this.routes = routes;
    for (int index = 0; index < COUNT; index++) {
      turns.add(newCustomer(now() + (long) index * RENEW_SECONDS / COUNT));
    }
  }

  /** Runs the exchanges that are due. */
  void serve() throws IOException {
    for (long now = now(); turns.element().due() <= now; ) {
      turns.add(play(turns.remove()));
    }
  }

  private Turn play(Turn turn) throws IOException {
    if (turn.client().leases().isEmpty()) {
      return request(turn, RawDhcpMessage.SOLICIT);
    }
    int roll = random.nextInt(100);
    if (roll < RELEASE_PERCENT) {
      List<DhcpLease> released = turn.client().leases();
      exchange(turn, RawDhcpMessage.RELEASE);
      released.forEach(lease -> record(turn, lease, 0));
    }
    if (roll < RELEASE_PERCENT + VANISH_PERCENT) {
      return newCustomer(turn.due());
    }
    int line = turn.line() + (random.nextInt(100) < NEW_LINE_PERCENT ? 1 : 0);
    return request(new Turn(turn.due(), turn.number(), line, turn.client()), RawDhcpMessage.RENEW);
  }

  private Turn newCustomer(long due) {
    int number = created++;
    List<Ia> ias = List.of(Ia.address(1), Ia.prefix(1));
    return new Turn(due, number, 0, new DhcpClient(DhcpClient.numberedDuid(number), ias));
  }

  private Turn request(Turn turn, int type) throws IOException {
    List<DhcpLease> granted = exchange(turn, type);
    assertThat(granted).as("the leases of customer %d", turn.number()).hasSize(2);
    granted.forEach(lease -> record(turn, lease, now() + lease.validSeconds()));
    return new Turn(now() + RENEW_SECONDS, turn.number(), turn.line(), turn.client());
  }

  private List<DhcpLease> exchange(Turn turn, int type) throws IOException {
    exchanges++;
    SimulatedRelayHop hop =
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress(Router.linkAddress(turn.port())),
            SimulatedRelayHop.parseAddress(turn.neighbor().peerAddress()),
            SimulatedRelayHop.options(
                "port" + turn.port(), "line-" + turn.number() + "-" + turn.line(), RELAY_ID));
    return turn.client().accept(transport.exchange(turn.client().message(type).via(List.of(hop))));
  }

  private void record(Turn turn, DhcpLease lease, long end) {
    answers.record(lease.key(), new LeaseVersion(turn.client().duid(), now(), end));
    if (!lease.isAddress()) {
      routes.record(lease.key(), new LeaseVersion(turn.neighbor().route(), now(), end));
    }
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
