package bindery.bench;

import bindery.model.HostPort;
import bindery.util.DnsLookup;
import bindery.util.Plural;
import bindery.wire.Frame;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageType;
import bindery.wire.QueryEncoder;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * Sends a bulk leasequery on a new connection and counts the answer's messages without decoding
 * them, so that a benchmark measures the server.
 *
 * <p>Has no timeout, because the server aborts an answer that takes too long. Reuses one buffer;
 * not thread-safe.
 */
final class AnswerCounter {
  private static final int BUFFER_BYTES = 1 << 20;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private long messages;
  private long bytes;
  private int lastSize;

  /**
   * The size and timing of one answer.
   *
   * @param bindings messages with client data
   * @param bytes the size of all messages, including length prefixes
   * @param seconds from before connecting to the last message
   * @param firstByteSeconds from sending the query to the first byte
   * @param isComplete whether it ended with a DONE without an error status
   */
  record Count(
      long bindings, long bytes, double seconds, double firstByteSeconds, boolean isComplete) {}

  /** Runs the query; throws if the server is unreachable or closes without DONE. */
  Count measure(HostPort server, LeaseQuery query) throws IOException {
    messages = 0;
    bytes = 0;
    buffer.clear();
    InetSocketAddress address =
        new InetSocketAddress(DnsLookup.resolve(server.host()).get(0), server.port());
    long started = System.nanoTime();
    try (SocketChannel channel = SocketChannel.open(address)) {
      ByteBuffer frame = ByteBuffer.wrap(QueryEncoder.encode(query));
      long sent = System.nanoTime();
      while (frame.hasRemaining()) {
        channel.write(frame);
      }
      channel.shutdownOutput(); // so that an answer without DONE ends too
      long firstByteNanos = 0;
      do {
        if (channel.read(buffer) < 0) {
          throw new EOFException(
              server
                  + " closed the connection without LEASEQUERY-DONE after "
                  + Plural.of(messages, "message")
                  + " (run bindery bench feed with the same --clients first; bindery query shows"
                  + " the server's status)");
        }
        firstByteNanos = firstByteNanos == 0 ? System.nanoTime() : firstByteNanos;
      } while (!consumeMessages());
      double seconds = (System.nanoTime() - started) / 1e9;
      // Wait for the server to close, which frees its connection slot.
      while (channel.read(buffer) >= 0) {
        buffer.clear();
      }
      return new Count(
          messages - 1,
          bytes,
          seconds,
          (firstByteNanos - sent) / 1e9,
          lastSize == Frame.HEADER_SIZE);
    }
  }

  // Consumes the complete messages in the buffer; returns true after DONE.
  private boolean consumeMessages() {
    int offset = 0;
    int end = buffer.position();
    boolean isDone = false;
    while (!isDone && end - offset >= Frame.PREFIX_SIZE + Frame.HEADER_SIZE) {
      int size = buffer.getShort(offset) & 0xffff;
      if (end - offset < Frame.PREFIX_SIZE + size) {
        break;
      }
      int type = buffer.get(offset + Frame.PREFIX_SIZE) & 0xff;
      lastSize = size;
      messages++;
      offset += Frame.PREFIX_SIZE + size;
      isDone = type == MessageType.LEASEQUERY_DONE.code();
    }
    bytes += offset;
    buffer.limit(end).position(offset);
    buffer.compact();
    return isDone;
  }
}
