package bindery.deploy.testbed.client;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Sends a DHCPv6 message over UDP, and waits for the server's reply. */
public final class DhcpTransport {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int REPLY_OCTETS_MAX = 4_096;

  private DhcpTransport() {}

  /**
   * Returns the options of the reply, and ignores replies to other transactions.
   *
   * @param socket must have a read timeout, after which the message is retransmitted
   * @throws IOException if no reply arrives within a minute
   */
  public static List<RawDhcpOption> exchange(
      DatagramSocket socket, InetSocketAddress server, int transaction, byte[] message)
      throws IOException {
    DatagramPacket request = new DatagramPacket(message, message.length, server);
    socket.send(request);
    long start = System.nanoTime();
    while (System.nanoTime() - start < TIMEOUT.toNanos()) {
      DatagramPacket packet = new DatagramPacket(new byte[REPLY_OCTETS_MAX], REPLY_OCTETS_MAX);
      try {
        socket.receive(packet);
      } catch (SocketTimeoutException e) {
        socket.send(request);
        continue;
      }
      List<RawDhcpOption> reply =
          RawDhcpMessage.replyOptions(
              transaction, Arrays.copyOf(packet.getData(), packet.getLength()));
      if (!reply.isEmpty()) {
        return reply;
      }
    }
    throw new IOException(server + " did not reply to " + HexFormat.of().formatHex(message));
  }
}
