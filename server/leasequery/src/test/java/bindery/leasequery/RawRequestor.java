package bindery.leasequery;

import com.google.protobuf.ByteString;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Sends leasequeries over a plain TCP socket in tests, without using the production codec. */
public final class RawRequestor implements AutoCloseable {
  static final int REPLY = 15;
  static final int DONE = 16;
  static final int DATA = 17;
  static final String REQUESTOR = "0003000102005e10000a";

  private static final int READ_TIMEOUT_MILLIS = 20_000;
  private static final HexFormat HEX = HexFormat.of();

  /** An option. Its data is formatted only on demand, because some tests read many megabytes. */
  record Option(int code, ByteString octets) {
    Option(int code, String hex) {
      this(code, ByteString.fromHex(hex));
    }

    /** Returns the data in hexadecimal. */
    String data() {
      return HEX.formatHex(octets.toByteArray());
    }
  }

  /** A message from the server. */
  record Message(int type, int transactionId, List<Option> options, ByteString octets) {
    String hex() {
      return HEX.formatHex(octets.toByteArray());
    }

    boolean has(int code) {
      return options.stream().anyMatch(option -> option.code == code);
    }

    String data(int code) {
      return first(code).data();
    }

    private Option first(int code) {
      return options.stream().filter(option -> option.code == code).findFirst().orElseThrow();
    }

    /** Returns the status code; 0 if there is none. */
    int status() {
      return has(13) ? Integer.parseInt(data(13).substring(0, 4), 16) : 0;
    }

    String statusText() {
      return new String(
          HEX.parseHex(data(13).substring(4)), java.nio.charset.StandardCharsets.UTF_8);
    }

    List<Option> clientData() {
      return parse(first(45).octets().toByteArray(), 0);
    }

    /** Returns the data of each option with that code inside CLIENT_DATA. */
    List<String> clientOptions(int code) {
      return clientData().stream().filter(o -> o.code == code).map(Option::data).toList();
    }
  }

  private final Socket socket;
  private final DataInputStream in;

  RawRequestor(Socket connected) throws IOException {
    socket = connected;
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
  }

  RawRequestor(InetSocketAddress server) throws IOException {
    this(server, 0);
  }

  /** Connects from that local address. */
  RawRequestor(String source, InetSocketAddress server) throws IOException {
    socket = new Socket();
    socket.bind(new InetSocketAddress(source, 0));
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    socket.connect(server, READ_TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
  }

  /** Connects with that receive buffer size; 0 for the system default. */
  RawRequestor(InetSocketAddress server, int receiveBytes) throws IOException {
    socket = new Socket();
    if (receiveBytes > 0) {
      socket.setReceiveBufferSize(receiveBytes);
    }
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    socket.connect(server, READ_TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
  }

  public static String option(int code, String data) {
    return String.format("%04x%04x%s", code, data.length() / 2, data);
  }

  static String lqQuery(int type, String link, String options) {
    return option(44, String.format("%02x%s%s", type, link, options));
  }

  public static String frame(int type, int transactionId, String options) {
    return String.format("%04x%02x%06x%s", 4 + options.length() / 2, type, transactionId, options);
  }

  public static String query(int transactionId, int type, String link, String options) {
    return frame(14, transactionId, option(1, REQUESTOR) + lqQuery(type, link, options));
  }

  RawRequestor send(String hex) throws IOException {
    socket.getOutputStream().write(HEX.parseHex(hex));
    return this;
  }

  RawRequestor sendOctetByOctet(String hex) throws IOException {
    for (byte octet : HEX.parseHex(hex)) {
      socket.getOutputStream().write(new byte[] {octet});
    }
    return this;
  }

  RawRequestor halfClose() throws IOException {
    socket.shutdownOutput();
    return this;
  }

  /** Closes the socket with a TCP reset. */
  void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  /** Reads the next message. Throws {@link EOFException} only at a frame boundary. */
  Message read() throws IOException {
    int first = in.read();
    if (first < 0) {
      throw new EOFException("the server's FIN");
    }
    int second = in.read();
    int size = first << 8 | second;
    byte[] message = in.readNBytes(second < 0 ? 0 : size);
    if (second < 0 || message.length < size) {
      throw new IOException("a frame cut off after " + message.length + " of " + size + " octets");
    }
    int id = (message[1] & 0xff) << 16 | (message[2] & 0xff) << 8 | (message[3] & 0xff);
    return new Message(message[0] & 0xff, id, parse(message, 4), ByteString.copyFrom(message));
  }

  static List<Option> parse(byte[] bytes, int from) {
    List<Option> options = new ArrayList<>();
    int at = from;
    while (at < bytes.length) {
      int code = (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff);
      int size = (bytes[at + 2] & 0xff) << 8 | (bytes[at + 3] & 0xff);
      if (at + 4 + size > bytes.length) {
        throw new IllegalStateException("an option runs past its end at octet " + at);
      }
      options.add(new Option(code, ByteString.copyFrom(bytes, at + 4, size)));
      at += 4 + size;
    }
    return options;
  }

  /** Reads one complete answer (RFC 5460 6.3.1). */
  List<Message> readAnswer() throws IOException {
    return readAnswer(read());
  }

  /** Reads the rest of an answer whose first message was already read. */
  List<Message> readAnswer(Message first) throws IOException {
    List<Message> answer = new ArrayList<>();
    Message message = first;
    answer.add(message);
    while (message.type != DONE && (message.type != REPLY || message.has(45))) {
      message = read();
      answer.add(message);
    }
    return answer;
  }

  /** Reads all messages up to the server's FIN; fails on a reset. */
  List<Message> readAll() throws IOException {
    List<Message> all = new ArrayList<>();
    while (true) {
      try {
        all.add(read());
      } catch (EOFException e) {
        return all;
      }
    }
  }

  Socket socket() {
    return socket;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
