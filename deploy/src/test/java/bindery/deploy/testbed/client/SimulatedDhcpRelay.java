package bindery.deploy.testbed.client;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Simulates one DHCPv6 relay, which runs the exchanges of its clients one at a time over a UDP
 * socket.
 */
final class SimulatedDhcpRelay implements Runnable {
  private static final int PORT = 547;

  // RFC 8415 7.6: the timeout starts at one second and doubles. Real clients never give up.
  private static final int INITIAL_TIMEOUT_MILLIS = 1_000;
  private static final int MAX_ATTEMPTS = 4;
  private static final int MAX_ATTEMPTS_IN_PAIR = 2;
  private static final int CHECK_ONE_IN = 25;

  private final DatagramSocket socket;
  private final List<InetAddress> servers;
  private final List<SimulatedDhcpClient> clients;
  private final Random random;
  private final DhcpLoadGenerator load;
  private final DhcpLoadGenerator.ReplyChecker checker;
  private final byte[] buffer = new byte[65_535];
  private int transaction;
  private long timeouts;

  private SimulatedDhcpRelay(
      DatagramSocket socket,
      List<InetAddress> servers,
      List<SimulatedDhcpClient> clients,
      Random random,
      DhcpLoadGenerator load,
      DhcpLoadGenerator.ReplyChecker checker) {
    this.socket = socket;
    this.servers = servers;
    this.clients = clients;
    this.random = random;
    this.load = load;
    this.checker = checker;
  }

  /** Opens a relay that sends each message to all of these servers and uses the first reply. */
  static SimulatedDhcpRelay open(
      int number,
      List<String> servers,
      List<SimulatedDhcpClient> clients,
      long seed,
      DhcpLoadGenerator load,
      DhcpLoadGenerator.ReplyChecker checker)
      throws IOException {
    List<InetAddress> addresses = new ArrayList<>();
    for (String server : servers) {
      addresses.add(InetAddress.getByName(server));
    }
    DatagramSocket socket =
        new DatagramSocket(new InetSocketAddress(DhcpLoadGenerator.relayAddress(number), PORT));
    return new SimulatedDhcpRelay(
        socket, addresses, clients, new Random(seed + number), load, checker);
  }

  @Override
  public void run() {
    try (socket) {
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

  private void runRandomExchange(SimulatedDhcpClient client) throws IOException {
    List<SimulatedDhcpClient.Lease> held = client.heldLeases();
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
          RawDhcpMessage.DECLINE,
          client,
          held.stream().filter(lease -> lease.ia() == RawDhcpMessage.IA_NA).toList());
    }
  }

  private void solicit(SimulatedDhcpClient client) throws IOException {
    if (client.hasReleased()) {
      load.recordReturn(client);
    }
    List<RawDhcpOption> reply = exchange(client.buildSolicit(++transaction));
    if (!reply.isEmpty()) {
      load.recordGrant(client);
      maybeCheck(client, client.applyReply(reply), List.of());
    }
  }

  private void extend(int type, SimulatedDhcpClient client, List<SimulatedDhcpClient.Lease> leases)
      throws IOException {
    List<RawDhcpOption> reply =
        exchange(client.buildMessage(type, ++transaction, leases), attemptsAtOwnServer());
    if (reply.isEmpty() && servers.size() > 1) {
      // The client's server is gone, so any other server may extend the lease (RFC 8415 18.2.5).
      reply =
          exchange(client.buildMessage(RawDhcpMessage.REBIND, ++transaction, leases), MAX_ATTEMPTS);
    }
    if (!reply.isEmpty()) {
      List<SimulatedDhcpClient.Lease> granted = client.applyReply(reply);
      client.confirmMove();
      load.recordGrant(client);
      maybeCheck(client, granted, List.of());
    }
  }

  // A server ignores messages for its dead partner, and the relay's other clients wait meanwhile.
  private int attemptsAtOwnServer() {
    return servers.size() > 1 ? MAX_ATTEMPTS_IN_PAIR : MAX_ATTEMPTS;
  }

  // The client stops using the leases even if it gets no reply.
  private void releaseOrDecline(
      int type, SimulatedDhcpClient client, List<SimulatedDhcpClient.Lease> leases)
      throws IOException {
    if (leases.isEmpty()) {
      return;
    }
    Instant sentAt = Instant.now();
    long timeoutsBefore = timeouts;
    List<RawDhcpOption> reply =
        exchange(client.buildMessage(type, ++transaction, leases), attemptsAtOwnServer());
    client.drop(leases);
    load.recordRelease(client);
    // Kea rejects a retransmission at once, while the first message still waits for the partner.
    if (timeouts > timeoutsBefore) {
      leases.forEach(lease -> load.recordUnansweredEnd(lease.key(), sentAt));
    }
    if (!reply.isEmpty()) {
      maybeCheck(client, List.of(), leases);
    }
  }

  private void maybeCheck(
      SimulatedDhcpClient client,
      List<SimulatedDhcpClient.Lease> granted,
      List<SimulatedDhcpClient.Lease> released)
      throws IOException {
    if (random.nextInt(CHECK_ONE_IN) == 0) {
      checker.check(client, granted, released);
      load.countChecked();
    }
  }

  // Returns the options of the reply, or an empty list if every attempt timed out.
  private List<RawDhcpOption> exchange(byte[] message) throws IOException {
    return exchange(message, MAX_ATTEMPTS);
  }

  private List<RawDhcpOption> exchange(byte[] message, int maxAttempts) throws IOException {
    int timeoutMillis = INITIAL_TIMEOUT_MILLIS;
    for (int attempt = 0; attempt < maxAttempts && !load.isStopping(); attempt++) {
      for (InetAddress server : servers) {
        socket.send(new DatagramPacket(message, message.length, server, PORT));
      }
      long deadlineNanos = System.nanoTime() + timeoutMillis * 1_000_000L;
      List<RawDhcpOption> reply = receive(deadlineNanos);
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

  private List<RawDhcpOption> receive(long deadlineNanos) throws IOException {
    DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
    while (true) {
      long remaining = (deadlineNanos - System.nanoTime()) / 1_000_000;
      if (remaining <= 0) {
        return List.of();
      }
      socket.setSoTimeout((int) remaining);
      try {
        packet.setLength(buffer.length);
        socket.receive(packet);
      } catch (SocketTimeoutException e) {
        continue; // for example, Kea is down
      }
      List<RawDhcpOption> reply =
          RawDhcpMessage.replyOptions(transaction, Arrays.copyOf(buffer, packet.getLength()));
      if (!reply.isEmpty()) {
        return reply;
      }
    }
  }
}
