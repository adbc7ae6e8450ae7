package bindery.leasequery.udp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;

/**
 * Reads a batch of datagrams, one after another, into one reused buffer. Each read needs room for
 * the largest datagram, and allocating that for each query would cost more than answering it.
 *
 * <p>The next batch overwrites the buffer, so the handler must copy what it keeps. One instance per
 * channel.
 */
public final class DatagramReadAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int BATCH_MAX = 32;
  private static final int DATAGRAM_BYTES_MAX = 65_535;

  // Freed by the garbage collector.
  private final ByteBuf buffer =
      Unpooled.unreleasableBuffer(
          Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(2 * DATAGRAM_BYTES_MAX)));

  public DatagramReadAllocator() {
    super(BATCH_MAX);
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return DATAGRAM_BYTES_MAX;
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator unused) {
        return buffer.slice(totalBytesRead(), DATAGRAM_BYTES_MAX).clear();
      }

      @Override
      public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
        return buffer.capacity() - totalBytesRead() >= DATAGRAM_BYTES_MAX
            && super.continueReading(mayHaveMore);
      }
    };
  }
}
