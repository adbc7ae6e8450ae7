package bindery.raft.ratis;

import java.lang.ref.SoftReference;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Holds a large apply result in Ratis's retry cache through a soft reference, so that it can be
 * garbage collected under memory pressure. Every member caches results for 30 s. The result is held
 * strongly until the waiting proposer has read it. If it is collected, a retry's outcome is
 * unknown, as after a restart. Thread-safe.
 */
final class SoftCachedReply implements Message {
  private static final int BYTES_MIN = 1 << 10;

  private final SoftReference<ByteString> soft;
  private volatile @Nullable ByteString strong;

  private SoftCachedReply(ByteString bytes, boolean isAwaited) {
    soft = new SoftReference<>(bytes);
    strong = isAwaited ? bytes : null;
  }

  /**
   * Wraps a result; small results are held strongly.
   *
   * @param isAwaited whether a proposer at this member waits for it
   */
  static Message of(byte[] bytes, boolean isAwaited) {
    ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
    return bytes.length < BYTES_MIN
        ? Message.valueOf(content)
        : new SoftCachedReply(content, isAwaited);
  }

  /** Returns the result, or empty if it was collected. */
  @Override
  public ByteString getContent() {
    ByteString unread = strong;
    strong = null;
    ByteString content = unread == null ? soft.get() : unread;
    return content == null ? ByteString.EMPTY : content;
  }
}
