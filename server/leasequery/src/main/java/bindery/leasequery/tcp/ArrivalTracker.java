package bindery.leasequery.tcp;

import bindery.query.SharedBarrier;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.function.LongSupplier;

/**
 * Tracks how much of a connection's input had arrived before its last read barrier, so that all
 * queries in that part share the barrier.
 *
 * <p>It only asks the kernel how many bytes are waiting. The queries stay in the socket until they
 * can be answered (S-82), so a deep pipeline needs no memory in the node. Positions count the bytes
 * on the wire, including TLS records and a PROXY header.
 *
 * <p>Confined to the connection's event loop.
 */
final class ArrivalTracker {
  private final Channel channel;
  private final LongSupplier bytesRead;
  private SharedBarrier barrier = new SharedBarrier();
  private long bytesBeforeBarrier;

  ArrivalTracker(Channel channel, LongSupplier bytesRead) {
    this.channel = channel;
    this.bytesRead = bytesRead;
  }

  /** Returns a barrier that is valid for every query that has been read so far. */
  SharedBarrier barrier() {
    long position = bytesRead.getAsLong();
    if (position > bytesBeforeBarrier) {
      bytesBeforeBarrier = position + unreadBytes();
      barrier = new SharedBarrier();
    }
    return barrier;
  }

  // Netty has no API for FIONREAD. A result that is too low only causes another barrier.
  private int unreadBytes() {
    try {
      return channel instanceof AbstractNioChannel nio
              && nio.unsafe().ch() instanceof SocketChannel socket
          ? socket.socket().getInputStream().available()
          : 0;
    } catch (IOException e) {
      return 0; // the input is closed
    }
  }
}
