package bindery.deploy.testbed.load;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Simulates one DHCPv6 relay, which runs the exchanges of its clients one at a time over a UDP
 * socket.
 */
final class LoadRelay implements Runnable {

  // RFC 8415 7.6: the timeout starts at one second and doubles. Real clients never give up.
  private static final int INITIAL_TIMEOUT_MILLIS = 1_000;
  private static final int MAX_ATTEMPTS = 4;
  private static final int MAX_ATTEMPTS_IN_PAIR = 2;
  private static final int CHECK_ONE_IN = 25;

  private final DhcpTransport transport;
  private final List<String> servers;
  private final List<LoadClient> clients;
  private final Random random;
  private final DhcpLoadGenerator load;
  private final DhcpLoadGenerator.ReplyChecker checker;
  private long timeouts;

  /** Opens a relay that sends each message to all of these servers and uses the first reply. */
  LoadRelay(
      int number,
      List<String> servers,
      List<LoadClient> clients,
      long seed,
      DhcpLoadGenerator load,
      DhcpLoadGenerator.ReplyChecker checker)
      throws IOException {
    transport = DhcpTransport.ofRelay(number, servers);
    this.servers = servers;
    this.clients = clients;
    random = new Random(seed + number);
    this.load = load;
    this.checker = checker;
  }

  @Override
  public void run() {
    try (transport) {
      while (!load.isStopping()) {
        long due = System.nanoTime() + load.intervalNanos();
        runRandomExchange(clients.get(random.nextInt(clients.size())));
        for (long remaining = due - System.nanoTime();
            remaining > 0;
            remaining = due - System.nanoTime()) {
          LockSupport.parkNanos(remaining);
        }
      }
    } catch (IOException | RuntimeException | AssertionError e) {
      load.fail(e);
    }
  }

  private void runRandomExchange(LoadClient client) throws IOException {
    List<DhcpLease> held = client.dhcp().leases();
    int roll = random.nextInt(100);
    if (held.isEmpty()) {
      solicit(client);
    } else if (client.hasUnconfirmedMove()) {
      extend(RawDhcpMessage.RENEW, client, held);
    } else if (roll >= 94) {
      solicit(client);
    } else if (roll < 56) {
      extend(RawDhcpMessage.RENEW, client, held);
    } else if (roll < 64) {
      extend(RawDhcpMessage.REBIND, client, held);
    } else if (roll < 74) {
      client.move(random);
      extend(RawDhcpMessage.RENEW, client, held);
    } else if (roll < 78) {
      extend(RawDhcpMessage.RENEW, client, held.subList(0, 1));
    } else if (roll < 86) {
      releaseOrDecline(RawDhcpMessage.RELEASE, client, held);
    } else if (roll < 90) {
      releaseOrDecline(RawDhcpMessage.RELEASE, client, held.subList(held.size() - 1, held.size()));
    } else {
      releaseOrDecline(
          RawDhcpMessage.DECLINE, client, held.stream().filter(DhcpLease::isAddress).toList());
    }
  }

  private void solicit(LoadClient client) throws IOException {
    if (client.hasReleased()) {
      load.recordReturn(client);
    }
    List<RawDhcpOption> reply = exchange(client.buildSolicit());
    if (!reply.isEmpty()) {
      acceptGrant(client, reply);
    }
  }

  private void extend(int type, LoadClient client, List<DhcpLease> leases) throws IOException {
    List<RawDhcpOption> reply = exchange(client.buildMessage(type, leases), attemptsAtOwnServer());
    if (reply.isEmpty() && servers.size() > 1) {
      // The client's server is gone, so any other server may extend the lease (RFC 8415 18.2.5).
      reply = exchange(client.buildMessage(RawDhcpMessage.REBIND, leases), MAX_ATTEMPTS);
    }
    if (!reply.isEmpty()) {
      client.confirmMove();
      acceptGrant(client, reply);
    }
  }

  private void acceptGrant(LoadClient client, List<RawDhcpOption> reply) throws IOException {
    List<DhcpLease> granted = client.applyReply(reply);
    load.recordGrant(client);
    load.recordLeaseEvents(LeaseEvent.Type.GRANT, client, granted);
    maybeCheck(client, granted, List.of());
  }

  // A server ignores messages for its dead partner, and the relay's other clients wait meanwhile.
  private int attemptsAtOwnServer() {
    return servers.size() > 1 ? MAX_ATTEMPTS_IN_PAIR : MAX_ATTEMPTS;
  }

  // The client stops using the leases even if it gets no reply.
  private void releaseOrDecline(int type, LoadClient client, List<DhcpLease> leases)
      throws IOException {
    if (leases.isEmpty()) {
      return;
    }
    Instant sentAt = Instant.now();
    long timeoutsBefore = timeouts;
    List<RawDhcpOption> reply = exchange(client.buildMessage(type, leases), attemptsAtOwnServer());
    client.drop(leases);
    load.recordRelease(client);
    if (type == RawDhcpMessage.RELEASE) {
      load.recordLeaseEvents(LeaseEvent.Type.RELEASE, client, leases);
    }
    // Kea rejects a retransmission at once, while the first message still waits for the partner.
    if (timeouts > timeoutsBefore) {
      leases.forEach(lease -> load.recordUnansweredEnd(lease.key(), sentAt));
    }
    if (!reply.isEmpty()) {
      maybeCheck(client, List.of(), leases);
    }
  }

  private void maybeCheck(LoadClient client, List<DhcpLease> granted, List<DhcpLease> released)
      throws IOException {
    if (random.nextInt(CHECK_ONE_IN) == 0) {
      checker.check(client, granted, released);
      load.countChecked();
    }
  }

  // Returns the options of the reply, or an empty list if every attempt timed out.
  private List<RawDhcpOption> exchange(RawDhcpMessage message) throws IOException {
    return exchange(message, MAX_ATTEMPTS);
  }

  private List<RawDhcpOption> exchange(RawDhcpMessage message, int maxAttempts) throws IOException {
    int timeoutMillis = INITIAL_TIMEOUT_MILLIS;
    for (int attempt = 0; attempt < maxAttempts && !load.isStopping(); attempt++) {
      List<RawDhcpOption> reply =
          transport.sendOnce(List.of(message), Duration.ofMillis(timeoutMillis)).get(0);
      if (!reply.isEmpty()) {
        load.countServed();
        return reply;
      }
      timeouts++;
      timeoutMillis *= 2;
    }
    load.countAbandoned();
    return List.of();
  }
}
