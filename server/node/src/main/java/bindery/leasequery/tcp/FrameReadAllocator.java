package bindery.leasequery.tcp;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.IntSupplier;

/**
 * Limits each socket read to the rest of the current frame, so that a query that cannot start yet
 * stays in the socket and TCP slows its sender (S-82). One instance per channel.
 */
final class FrameReadAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
  // A size prefix can announce 65,535 bytes that never arrive, so allocate in small steps.
  private static final int READ_BYTES_MAX = 4_096;

  private IntSupplier missingBytes = () -> 1; // confined to the event loop

  FrameReadAllocator() {
    super(1);
  }

  /** Sets the source of the limit. Netty ignores a new allocator after a channel's first read. */
  void limitTo(IntSupplier missingBytes) {
    this.missingBytes = missingBytes;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return Math.min(missingBytes.getAsInt(), READ_BYTES_MAX);
      }
    };
  }
}
