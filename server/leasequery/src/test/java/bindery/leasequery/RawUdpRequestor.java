package bindery.leasequery;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.RawRequestor.Option;
import bindery.leasequery.udp.UdpOptions;
import bindery.query.QueryStoreFixture;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Sends leasequeries over a plain UDP socket in tests, without using the production codec. */
final class RawUdpRequestor implements AutoCloseable {
  private static final int READ_TIMEOUT_MILLIS = 20_000;
  private static final int RELAY_HEADER_SIZE = 34;
  private static final HexFormat HEX = HexFormat.of();

  /** A parsed relay message and the message nested in it. */
  record Relayed(int type, String header, List<Option> options, String inner) {}

  private final DatagramSocket socket;
  private final InetSocketAddress server;

  RawUdpRequestor(InetSocketAddress server) throws IOException {
    this(new InetSocketAddress(server.getAddress(), 0), server);
  }

  RawUdpRequestor(InetSocketAddress source, InetSocketAddress server) throws IOException {
    this.server = server;
    socket = new DatagramSocket(source);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
  }

  /** Returns a LEASEQUERY without a size prefix. */
  static String query(int transactionId, int type, String link, String options) {
    return RawRequestor.query(transactionId, type, link, options).substring(4);
  }

  static String byAddress(int transactionId, String link, String address) {
    return query(transactionId, 1, link, RawRequestor.option(5, address + "0000000000000000"));
  }

  static String byClient(int transactionId, String link, int client) {
    String duid = QueryStoreFixture.client(client).octets().hex();
    return query(transactionId, 2, link, RawRequestor.option(1, duid));
  }

  /** Returns UDP options for a free loopback port. */
  static Optional<UdpOptions> options(
      boolean relayed, int maxQueries, int maxQueriesPerRequestor, int maxRate) {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return Optional.of(new UdpOptions(any, relayed, maxQueries, maxQueriesPerRequestor, maxRate));
  }

  /** Creates a requestor on another local address. */
  static RawUdpRequestor from(String source, InetSocketAddress server) throws IOException {
    return new RawUdpRequestor(new InetSocketAddress(source, 0), server);
  }

  static RawUdpRequestor connect(LeasequeryFixture fixture) throws IOException {
    return new RawUdpRequestor(fixture.server().udpAddress().orElseThrow());
  }

  RawUdpRequestor send(String hex) throws IOException {
    byte[] bytes = HEX.parseHex(hex);
    socket.send(new DatagramPacket(bytes, bytes.length, server));
    return this;
  }

  byte[] receive() throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[65_535], 65_535);
    socket.receive(packet);
    return Arrays.copyOf(packet.getData(), packet.getLength());
  }

  Message read() throws IOException {
    return message(receive());
  }

  static Message message(byte[] bytes) {
    int id = (bytes[1] & 0xff) << 16 | (bytes[2] & 0xff) << 8 | (bytes[3] & 0xff);
    return new Message(
        bytes[0] & 0xff, id, RawRequestor.parse(bytes, 4), ByteString.copyFrom(bytes));
  }

  static Relayed relayed(byte[] bytes) {
    List<Option> options = RawRequestor.parse(bytes, RELAY_HEADER_SIZE);
    String inner = options.stream().filter(o -> o.code() == 9).findFirst().orElseThrow().data();
    return new Relayed(
        bytes[0] & 0xff,
        HEX.formatHex(bytes, 1, RELAY_HEADER_SIZE),
        options.stream().filter(option -> option.code() != 9).toList(),
        inner);
  }

  /** Returns true if no datagram is waiting. */
  boolean isSilent() throws IOException {
    socket.setSoTimeout(1);
    try {
      receive();
      return false;
    } catch (SocketTimeoutException e) {
      return true;
    } finally {
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
