package bindery.leasequery.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes the frame decoder: any byte stream, however it is segmented, must yield exactly its frames
 * and leak no buffer (S-17, V-01, V-02).
 *
 * <pre>
 * input = cuts(1) *size(1) stream     ; cuts modulo 16 is the number of sizes
 * </pre>
 *
 * <p>The sizes are segment sizes, used cyclically; 0 means 256. Without sizes the stream is one
 * segment.
 */
public final class FrameDecoderFuzz {
  private static final int CUTS_MAX = 16;

  private FrameDecoderFuzz() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    int cuts = Math.min((input[0] & 0xff) % CUTS_MAX, input.length - 1);
    int[] sizes = new int[cuts];
    for (int i = 0; i < cuts; i++) {
      sizes[i] = input[1 + i] == 0 ? 256 : input[1 + i] & 0xff;
    }
    frames(Arrays.copyOfRange(input, 1 + cuts, input.length), sizes);
  }

  /**
   * Decodes a stream and verifies each frame against it.
   *
   * @param sizes segment sizes of at least 1, used cyclically; empty for one segment
   */
  static List<byte[]> frames(byte[] stream, int[] sizes) {
    UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false, true);
    FrameDecoder decoder = new FrameDecoder();
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    channel.config().setAllocator(buffers);
    List<byte[]> frames = new ArrayList<>();
    int at = 0;
    int consumed = 0;
    for (int i = 0; at < stream.length; i++) {
      int size = sizes.length == 0 ? stream.length : sizes[i % sizes.length];
      int end = Math.min(stream.length, at + size);
      channel.writeInbound(buffers.buffer(end - at).writeBytes(stream, at, end - at));
      at = end;
      for (ByteBuf frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        check(consumed + 2 + bytes.length <= at, "a frame before its end at " + consumed);
        byte[] expected =
            Arrays.copyOfRange(stream, consumed + 2, consumed + 2 + size(stream, consumed));
        check(Arrays.equals(bytes, expected), "another frame at " + consumed);
        frames.add(bytes);
        consumed += 2 + bytes.length;
      }
      int buffered = at - consumed;
      int frameSize = buffered < 2 ? 2 : 2 + size(stream, consumed);
      check(buffered < frameSize, "a whole frame at " + consumed + " is not told");
      check(
          decoder.missingBytes() == frameSize - buffered,
          "asks for " + decoder.missingBytes() + " octets");
      check(decoder.hasPartialFrame() == (buffered > 0), "does not know whether it is in a frame");
    }
    channel.finishAndReleaseAll();
    check(buffers.metric().usedHeapMemory() == 0, "a buffer is left over");
    check(buffers.metric().usedDirectMemory() == 0, "a direct buffer is left over");
    return frames;
  }

  private static int size(byte[] stream, int at) {
    return (stream[at] & 0xff) << 8 | (stream[at + 1] & 0xff);
  }

  private static void check(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
