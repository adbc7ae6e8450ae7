package bindery.leasequery.tcp;

import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Limits each socket read to the rest of the current frame, so that a query that cannot start yet
 * stays in the socket and TCP slows its sender (S-82). One instance per channel.
 */
final class FrameReadAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
  // A size prefix can announce 65,535 bytes that never arrive, so allocate in small steps.
  private static final int READ_BYTES_MAX = 4_096;

  // Gives other connections a turn. A frame takes two reads.
  private static final int READS_PER_TURN_MAX = 64;

  // These are confined to the event loop.
  private IntSupplier missingBytes = () -> 1;
  private BooleanSupplier wantsMore = () -> false;
  private long bytesRead;

  FrameReadAllocator() {
    super(1);
  }

  /** Sets the source of the limit. Netty ignores a new allocator after a channel's first read. */
  void limitTo(IntSupplier missingBytes) {
    this.missingBytes = missingBytes;
  }

  /** Continues reading while the condition holds, so that pipelined queries form a batch. */
  void continueWhile(BooleanSupplier wantsMore) {
    this.wantsMore = wantsMore;
  }

  /** Returns the total bytes read from the socket. */
  long bytesRead() {
    return bytesRead;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      private int reads;

      @Override
      public void reset(ChannelConfig config) {
        super.reset(config);
        reads = 0;
      }

      @Override
      public void lastBytesRead(int bytes) {
        super.lastBytesRead(bytes);
        bytesRead += Math.max(0, bytes);
      }

      @Override
      public boolean continueReading() {
        return ++reads < READS_PER_TURN_MAX
            && lastBytesRead() == attemptedBytesRead()
            && wantsMore.getAsBoolean();
      }

      @Override
      public int guess() {
        return Math.min(missingBytes.getAsInt(), READ_BYTES_MAX);
      }
    };
  }
}
