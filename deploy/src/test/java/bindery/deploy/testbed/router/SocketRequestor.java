package bindery.deploy.testbed.router;

import bindery.deploy.testbed.client.RawDhcpOption;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends bulk leasequeries over a plain socket and collects the response frames, without using any
 * production code.
 */
public final class SocketRequestor {
  public static final int REPLY = 15;
  public static final int DONE = 16;
  public static final int DATA = 17;

  private static final byte BASE_TIME = 100;
  private static final long YEAR_2000_SECONDS = 946_684_800;
  private static final byte[] REQUESTOR_DUID = HexFormat.of().parseHex("0003000102005e10000a");
  private static final int TIMEOUT_MILLIS = 120_000;
  private static final AtomicInteger TRANSACTION = new AtomicInteger(0x0e0a00);

  private SocketRequestor() {}

  /** The frames of one answer in order, each with its two-octet length prefix. */
  public static final class Answer {
    private final byte[] query;
    private final List<byte[]> frames;

    private Answer(byte[] query, List<byte[]> frames) {
      this.query = query;
      this.frames = frames;
    }

    /** Returns the query frame that was sent. */
    public byte[] query() {
      return query;
    }

    public List<byte[]> frames() {
      return frames;
    }

    /** Returns the CLIENT_DATA of each message that has one. */
    public List<ParsedClientData> clientData() {
      List<ParsedClientData> data = new ArrayList<>();
      for (byte[] frame : frames) {
        for (RawDhcpOption option : RawDhcpOption.parse(frame, 6, frame.length)) {
          if (option.code() == 45) {
            data.add(ParsedClientData.parse(option.data()));
          }
        }
      }
      return data;
    }

    /** Returns the base-time of the REPLY in seconds since 1970, if it has one. */
    public OptionalLong baseTime() {
      return RawDhcpOption.parse(frames.get(0), 6, frames.get(0).length).stream()
          .filter(option -> option.code() == BASE_TIME)
          .mapToLong(option -> YEAR_2000_SECONDS + ByteBuffer.wrap(option.data()).getInt())
          .findFirst();
    }

    /** Returns the status code of the REPLY, or 0 if it has none. */
    public int status() {
      return status(frames.get(0));
    }

    /**
     * Returns the status code of the last message, or 0 if it has none, as in a complete answer.
     */
    public int finalStatus() {
      return status(frames.get(frames.size() - 1));
    }

    private static int status(byte[] frame) {
      for (RawDhcpOption option : RawDhcpOption.parse(frame, 6, frame.length)) {
        if (option.code() == 13) {
          return ByteBuffer.wrap(option.data()).getShort();
        }
      }
      return 0;
    }
  }

  /** Builds a query by relay-ID. {@code link} has 16 octets, all zero for any link. */
  public static byte[] byRelay(byte[] relay, byte[] link, boolean relayData) {
    return buildQuery(3, link, option(53, relay), relayData);
  }

  public static byte[] byLink(byte[] link, boolean relayData) {
    return buildQuery(4, link, new byte[0], relayData);
  }

  public static byte[] byRemote(byte[] remote, byte[] link, boolean relayData) {
    return buildQuery(5, link, option(37, remote), relayData);
  }

  public static byte[] byClient(byte[] client, byte[] link, boolean relayData) {
    return buildQuery(2, link, option(1, client), relayData);
  }

  public static byte[] byAddress(byte[] address, byte[] link, boolean relayData) {
    byte[] body = new byte[24];
    System.arraycopy(address, 0, body, 0, 16);
    return buildQuery(1, link, option(5, body), relayData);
  }

  /**
   * Builds a query by link-address that requests base-time, for which a node commits a log entry.
   */
  public static byte[] byLinkWithBaseTime(byte[] link) {
    return buildQuery(4, link, new byte[0], option(6, new byte[] {0, BASE_TIME}));
  }

  private static byte[] buildQuery(int type, byte[] link, byte[] key, boolean relayData) {
    byte[] optionRequest = relayData ? option(6, new byte[] {0, 47}) : new byte[0];
    return buildQuery(type, link, key, optionRequest);
  }

  private static byte[] buildQuery(int type, byte[] link, byte[] key, byte[] optionRequest) {
    byte[] body = new byte[17 + key.length + optionRequest.length];
    body[0] = (byte) type;
    System.arraycopy(link, 0, body, 1, 16);
    System.arraycopy(key, 0, body, 17, key.length);
    System.arraycopy(optionRequest, 0, body, 17 + key.length, optionRequest.length);
    byte[] client = option(1, REQUESTOR_DUID);
    byte[] query = option(44, body);
    ByteBuffer frame = ByteBuffer.allocate(6 + client.length + query.length);
    frame.putShort((short) (frame.capacity() - 2));
    frame.putInt(14 << 24 | (TRANSACTION.incrementAndGet() & 0xffffff));
    frame.put(client).put(query);
    return frame.array();
  }

  private static byte[] option(int code, byte[] data) {
    return ByteBuffer.allocate(4 + data.length)
        .putShort((short) code)
        .putShort((short) data.length)
        .put(data)
        .array();
  }

  /** Sends a query on a new loopback connection and reads the whole answer. */
  public static Answer send(int port, byte[] query) throws IOException {
    return send(port, query, 0, () -> {});
  }

  /**
   * Sends a query and runs an action partway through reading the answer.
   *
   * @param pauseAfter the number of frames to read before the action; 0 to never run it
   */
  public static Answer send(int port, byte[] query, int pauseAfter, Runnable onPause)
      throws IOException {
    InetSocketAddress node = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return send(node, query, TIMEOUT_MILLIS, TIMEOUT_MILLIS, pauseAfter, onPause);
  }

  /**
   * Sends a query to a node at any address.
   *
   * @throws java.net.SocketTimeoutException if connecting takes longer than {@code
   *     connectTimeoutMillis}, or no data arrives for {@code readTimeoutMillis}
   */
  public static Answer send(
      InetSocketAddress node, byte[] query, int connectTimeoutMillis, int readTimeoutMillis)
      throws IOException {
    return send(node, query, connectTimeoutMillis, readTimeoutMillis, 0, () -> {});
  }

  public static Answer send(
      InetSocketAddress node,
      byte[] query,
      int connectTimeoutMillis,
      int readTimeoutMillis,
      int pauseAfter,
      Runnable onPause)
      throws IOException {
    return send(
        new Socket(), node, query, connectTimeoutMillis, readTimeoutMillis, pauseAfter, onPause);
  }

  /** Sends a query from one of this host's addresses. */
  public static Answer sendFrom(String source, InetSocketAddress node, byte[] query)
      throws IOException {
    Socket socket = new Socket();
    socket.bind(new InetSocketAddress(source, 0));
    return send(socket, node, query, TIMEOUT_MILLIS, TIMEOUT_MILLIS, 0, () -> {});
  }

  private static Answer send(
      Socket socket,
      InetSocketAddress node,
      byte[] query,
      int connectTimeoutMillis,
      int readTimeoutMillis,
      int pauseAfter,
      Runnable onPause)
      throws IOException {
    try (socket) {
      socket.setReceiveBufferSize(64 << 10);
      socket.connect(node, connectTimeoutMillis);
      socket.setSoTimeout(readTimeoutMillis);
      OutputStream out = socket.getOutputStream();
      out.write(query);
      out.flush();
      DataInputStream in = new DataInputStream(socket.getInputStream());
      List<byte[]> frames = new ArrayList<>();
      do {
        frames.add(readFrame(in));
        if (frames.size() == pauseAfter) {
          onPause.run();
        }
      } while (!isComplete(frames));
      return new Answer(query, frames);
    }
  }

  private static byte[] readFrame(DataInputStream in) throws IOException {
    int size = in.readUnsignedShort();
    if (size < 4) {
      throw new EOFException("truncated frame of " + size + " octets");
    }
    byte[] frame = new byte[2 + size];
    frame[0] = (byte) (size >>> 8);
    frame[1] = (byte) size;
    in.readFully(frame, 2, size);
    return frame;
  }

  /** An answer ends with a DONE, or with a REPLY without CLIENT_DATA (RFC 5460 6.3.1). */
  private static boolean isComplete(List<byte[]> frames) {
    byte[] frame = frames.get(frames.size() - 1);
    return frame[2] == DONE
        || (frame[2] == REPLY
            && RawDhcpOption.parse(frame, 6, frame.length).stream().noneMatch(o -> o.code() == 45));
  }
}
