package bindery.client;

import bindery.wire.Frame;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * Splits the bytes from a leasequery connection into length-prefixed messages. One read can yield
 * many messages, and the single buffer fits the largest one. Not thread-safe.
 */
final class FrameReader {
  private static final int BUFFER_SIZE = 256 * 1_024;
  private static final byte[] HTTP = "HTTP/1".getBytes(StandardCharsets.US_ASCII);

  private final DeadlineSocket socket;
  private final InputStream in;
  private final Duration timeout;
  private final ExchangeObserver observer;
  private final byte[] buffer = new byte[BUFFER_SIZE];
  // The unconsumed bytes are start..end; the current message lies just before start.
  private int start;
  private int end;
  private int length;
  private boolean hasReadMessage; // which shows that the peer speaks leasequery

  /**
   * Creates a reader.
   *
   * @param connection nothing else may read from it
   * @param timeout the limit for receiving each complete message
   * @param observer receives each raw message
   */
  FrameReader(ServerConnector.Connection connection, Duration timeout, ExchangeObserver observer) {
    this.socket = connection.socket();
    this.in = connection.in();
    this.timeout = timeout;
    this.observer = observer;
  }

  /**
   * Advances to the next message, blocking if necessary.
   *
   * @return false if the server closed the connection between messages
   * @throws SocketTimeoutException if the message is incomplete at the timeout, even if bytes keep
   *     arriving
   * @throws EOFException if the server closed the connection inside a message
   * @throws ProtocolException if message-size is below 4
   * @throws IOException if the connection fails
   */
  boolean next() throws IOException {
    if (tryAdvance()) {
      return true;
    }
    System.arraycopy(buffer, start, buffer, 0, end - start);
    end -= start;
    start = 0;
    socket.setTimeout(timeout);
    while (!tryAdvance()) {
      int count = in.read(buffer, end, buffer.length - end);
      if (count < 0) {
        if (end == 0) {
          return false;
        }
        observer.received(buffer, 0, end);
        throw new EOFException(
            "the server closed the connection in the middle of a message, after "
                + end
                + (end == 1 ? " byte" : " bytes"));
      }
      end += count;
    }
    return true;
  }

  /** Advances to the next buffered message if it is complete. */
  private boolean tryAdvance() throws ProtocolException {
    if (end - start < Frame.PREFIX_SIZE) {
      return false;
    }
    int size = (buffer[start] & 0xff) << 8 | (buffer[start + 1] & 0xff);
    if (size < Frame.MESSAGE_SIZE_MIN) {
      throw new ProtocolException("invalid message-size " + size + " (expected 4..65535)");
    }
    if (end - start < Frame.PREFIX_SIZE + size) {
      return false;
    }
    observer.received(buffer, start, Frame.PREFIX_SIZE + size);
    length = size;
    hasReadMessage = true;
    start += Frame.PREFIX_SIZE + size;
    return true;
  }

  /**
   * Guesses from the first bytes whether the peer speaks another protocol: a node's API, HTTP or
   * TLS.
   */
  Optional<String> otherProtocol() {
    byte[] first = Arrays.copyOf(buffer, Math.min(end, HTTP.length));
    if (hasReadMessage || first.length < 4) {
      return Optional.empty();
    }
    // An HTTP/2 SETTINGS frame, which each end sends first; its type follows its size (RFC 9113
    // 4.1).
    if (first[0] == 0 && first[1] == 0 && first[3] == 4) {
      return Optional.of("HTTP/2 (the gRPC API of a node)");
    }
    // An alert or any other TLS 1.x record (RFC 8446 5.1).
    if (first[0] >= 20 && first[0] <= 23 && first[1] == 3 && first[2] <= 4) {
      return Optional.of("TLS");
    }
    return Arrays.equals(first, HTTP) ? Optional.of("HTTP") : Optional.empty();
  }

  /** Returns the buffer that contains the current message. */
  byte[] buffer() {
    return buffer;
  }

  /** Returns the position of the current message in the buffer, after its message-size. */
  int offset() {
    return start - length;
  }

  /** Returns the size of the current message in bytes, 4..65535. */
  int length() {
    return length;
  }

  int type() {
    return buffer[offset()] & 0xff;
  }

  int transactionId() {
    int position = offset();
    return (buffer[position + 1] & 0xff) << 16
        | (buffer[position + 2] & 0xff) << 8
        | (buffer[position + 3] & 0xff);
  }
}
