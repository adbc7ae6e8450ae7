package bindery.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;

/**
 * Enforces an absolute deadline on a socket's connect and reads, however many bytes arrive before
 * it. The standard read timeout restarts with each byte, and TLS performs reads that the caller
 * cannot time.
 *
 * <p>One thread connects and reads; any thread may close the socket to abort either.
 */
final class DeadlineSocket extends Socket {
  // Found by name, because a reduced Java runtime may lack the module jdk.net.
  private final Optional<SocketOption<?>> quickAck =
      supportedOptions().stream().filter(option -> option.name().equals("TCP_QUICKACK")).findAny();

  private long deadlineNanos;

  /** Creates an unconnected socket. The timeout covers connecting and any layer's handshake. */
  DeadlineSocket(Duration timeout) {
    setTimeout(timeout);
  }

  /** Sets one deadline for all following reads. */
  void setTimeout(Duration timeout) {
    deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  void connect(InetSocketAddress address) throws IOException {
    connect(address, millisLeft());
  }

  private int millisLeft() throws SocketTimeoutException {
    long left = deadlineNanos - System.nanoTime();
    if (left <= 0) {
      throw new SocketTimeoutException("timed out");
    }
    return (int) Math.min(left / 1_000_000 + 1, Integer.MAX_VALUE);
  }

  private void prepareRead() throws IOException {
    setSoTimeout(millisLeft());
    // Kea sends the rest of an answer only when its start is acknowledged (Nagle's algorithm), so a
    // delayed ACK would add 40 ms to each query. Linux resets this option by itself.
    if (quickAck.isPresent()) {
      enable(quickAck.get());
    }
  }

  private <T> void enable(SocketOption<T> option) throws IOException {
    setOption(option, option.type().cast(true));
  }

  /** Returns a stream that throws {@link SocketTimeoutException} after the deadline. */
  @Override
  public InputStream getInputStream() throws IOException {
    return new FilterInputStream(super.getInputStream()) {
      @Override
      public int read() throws IOException {
        prepareRead();
        return super.read();
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        prepareRead();
        return super.read(buffer, offset, length);
      }
    };
  }
}
