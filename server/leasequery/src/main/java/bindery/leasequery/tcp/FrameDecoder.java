package bindery.leasequery.tcp;

import bindery.wire.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Splits a TCP stream into DHCPv6 messages, each preceded by a 2-octet size (RFC 5460 5.1). Emits
 * the message without its size. All sizes 0..65535 pass; the handler deals with those below 4.
 *
 * <p>Tracks how many bytes the current frame still lacks, so that the socket is never read beyond
 * it ({@link FrameReadAllocator}). Buffers at most one frame.
 */
public final class FrameDecoder extends LengthFieldBasedFrameDecoder {
  // Netty compares this with the whole frame, its size field included.
  private static final int FRAME_BYTES_MAX = Frame.PREFIX_SIZE + Frame.MESSAGE_SIZE_MAX;

  private int bufferedBytes;
  private int missingBytes = Frame.PREFIX_SIZE;

  FrameDecoder() {
    super(FRAME_BYTES_MAX, 0, Frame.PREFIX_SIZE, 0, Frame.PREFIX_SIZE);
  }

  @Override
  protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
    Object frame = super.decode(context, in);
    bufferedBytes = in.readableBytes();
    missingBytes =
        bufferedBytes < Frame.PREFIX_SIZE
            ? Frame.PREFIX_SIZE - bufferedBytes
            : Frame.PREFIX_SIZE + in.getUnsignedShort(in.readerIndex()) - bufferedBytes;
    return frame;
  }

  /** Leaves the next read to the handler. Netty would read the rest of a frame by itself. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    discardSomeReadBytes();
    context.fireChannelReadComplete();
  }

  boolean hasPartialFrame() {
    return bufferedBytes > 0;
  }

  /** Returns the size of the unfinished frame with its prefix, or 2 while that is not known. */
  int frameSize() {
    return bufferedBytes + missingBytes;
  }

  /** Returns the bytes missing from the size prefix or, after it, the message; at least 1. */
  int missingBytes() {
    return missingBytes;
  }
}
