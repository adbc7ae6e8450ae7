package bindery.deploy.testbed.client;

import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.process.SystemCommands;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * Sends DHCPv6 messages from one UDP socket to all of its servers, and returns the first reply to
 * each. Not thread-safe.
 */
public final class DhcpTransport implements AutoCloseable {
  private static final int CLIENT_PORT = 546;
  private static final int SERVER_PORT = 547;
  private static final Duration RETRANSMIT_TIMEOUT = Duration.ofSeconds(2);
  private static final int ATTEMPTS_MAX = 30;
  private static final int REPLY_OCTETS_MAX = 4_096;
  private static final Set<Integer> RELAYS_WITH_ADDRESS = new HashSet<>();

  private final DatagramSocket socket;
  private final List<InetSocketAddress> servers;

  private DhcpTransport(String source, int port, List<String> servers) throws IOException {
    socket = new DatagramSocket(new InetSocketAddress(source, port));
    this.servers =
        servers.stream().map(server -> new InetSocketAddress(server, SERVER_PORT)).toList();
  }

  /**
   * Opens the socket of a relay, numbered from 0. The first call adds the relay's address to the
   * loopback interface.
   */
  public static synchronized DhcpTransport ofRelay(int number, List<String> servers)
      throws IOException {
    String address = "2001:db8:fe::" + Integer.toHexString(number + 1);
    if (RELAYS_WITH_ADDRESS.add(number)) {
      SystemCommands.run("ip address replace " + address + "/128 dev lo nodad");
    }
    return ofRelay(address, servers);
  }

  /** Opens the socket of a relay at an address that this host already has. */
  public static DhcpTransport ofRelay(String address, List<String> servers) throws IOException {
    return new DhcpTransport(address, SERVER_PORT, servers);
  }

  /** Runs one {@link #exchange} from relay 0. */
  @CanIgnoreReturnValue
  public static List<RawDhcpOption> relay(RawDhcpMessage message, String server)
      throws IOException {
    try (DhcpTransport transport = ofRelay(0, List.of(server))) {
      return transport.exchange(message);
    }
  }

  /**
   * Runs one {@link #exchange} with the local server from a client's own address, without a relay.
   */
  @CanIgnoreReturnValue
  public static List<RawDhcpOption> unicast(RawDhcpMessage message, String source)
      throws IOException {
    SystemCommands.run("ip address add " + source + "/128 dev lo nodad");
    try (var transport = new DhcpTransport(source, CLIENT_PORT, List.of(KeaConfig.LOCAL_ADDRESS))) {
      return transport.exchange(message);
    } finally {
      SystemCommands.run("ip address delete " + source + "/128 dev lo");
    }
  }

  /**
   * Retransmits a message until a reply arrives, and returns the reply's options.
   *
   * @throws IOException if no reply arrives within a minute
   */
  public List<RawDhcpOption> exchange(RawDhcpMessage message) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      List<RawDhcpOption> reply = sendOnce(List.of(message), RETRANSMIT_TIMEOUT).get(0);
      if (!reply.isEmpty()) {
        return reply;
      }
    }
    throw new IOException(
        servers + " did not reply to " + HexFormat.of().formatHex(message.octets()));
  }

  /**
   * Sends all messages, and then waits for their replies. Ignores replies to other transactions.
   *
   * @return the options of each message's reply; none if it did not arrive within the timeout
   */
  public List<List<RawDhcpOption>> sendOnce(List<RawDhcpMessage> messages, Duration timeout)
      throws IOException {
    for (RawDhcpMessage message : messages) {
      byte[] octets = message.octets();
      for (InetSocketAddress server : servers) {
        socket.send(new DatagramPacket(octets, octets.length, server));
      }
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    List<List<RawDhcpOption>> replies =
        new ArrayList<>(Collections.nCopies(messages.size(), List.of()));
    while (replies.contains(List.<RawDhcpOption>of()) && deadlineNanos - System.nanoTime() > 0) {
      byte[] datagram = receive(deadlineNanos);
      for (int i = 0; i < messages.size(); i++) {
        if (replies.get(i).isEmpty()) {
          replies.set(i, messages.get(i).replyOptions(datagram));
        }
      }
    }
    return replies;
  }

  // Returns no octets at the deadline.
  private byte[] receive(long deadlineNanos) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[REPLY_OCTETS_MAX], REPLY_OCTETS_MAX);
    socket.setSoTimeout((int) Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000));
    try {
      socket.receive(packet);
      return Arrays.copyOf(packet.getData(), packet.getLength());
    } catch (SocketTimeoutException e) {
      return new byte[0];
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
