package bindery.leasequery.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import java.util.List;

/**
 * Decodes the PROXY protocol header (version 1 or 2) at the start of a connection, then removes
 * itself from the pipeline.
 *
 * <p>Netty's decoder parses the header. This class tracks how many bytes the header still lacks, so
 * that the socket is never read beyond it ({@link FrameReadAllocator}). It also fails at the first
 * byte that shows a missing or oversized header, where Netty would wait for more.
 */
final class ProxyHeaderDecoder extends HAProxyMessageDecoder {
  /** The largest header. HAProxy sends 52 bytes, and cloud load balancers add about 100 of TLVs. */
  static final int HEADER_BYTES_MAX = 2_048;

  // "PROXY UNKNOWN\r\n"
  private static final int HEADER_BYTES_MIN = 15;
  private static final int V1_BYTES_MAX = 107;
  private static final int V2_LENGTH_OFFSET = 14;
  private static final int V2_FIXED_BYTES = 16;

  /** Signals that the connection starts with something other than a PROXY header. */
  static final class MissingHeaderException extends DecoderException {}

  private int missingBytes = HEADER_BYTES_MIN;

  ProxyHeaderDecoder() {
    super(HEADER_BYTES_MAX);
  }

  /** Returns how many bytes can be read without passing the end of the header. */
  int missingBytes() {
    return missingBytes;
  }

  @Override
  protected void callDecode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (!context.channel().isActive() || !in.isReadable()) {
      return;
    }
    if (ProxySignature.V2.matchesStartOf(in)) {
      missingBytes = missingV2Bytes(in);
    } else if (ProxySignature.V1.matchesStartOf(in)) {
      missingBytes = missingV1Bytes(in);
    } else {
      throw new MissingHeaderException();
    }
    if (missingBytes == 0) {
      super.callDecode(context, in, out);
      if (out.isEmpty()) {
        throw new HAProxyProtocolException("unknown signature or version");
      }
    }
  }

  private static int missingV2Bytes(ByteBuf in) {
    if (in.readableBytes() < V2_FIXED_BYTES) {
      return V2_FIXED_BYTES - in.readableBytes();
    }
    int size = V2_FIXED_BYTES + in.getUnsignedShort(in.readerIndex() + V2_LENGTH_OFFSET);
    if (size > HEADER_BYTES_MAX) {
      throw new HAProxyProtocolException(
          "the header has " + size + " bytes (expected at most " + HEADER_BYTES_MAX + ")");
    }
    return size - in.readableBytes();
  }

  private static int missingV1Bytes(ByteBuf in) {
    if (in.getByte(in.writerIndex() - 1) == '\n') {
      return 0;
    }
    if (in.readableBytes() >= V1_BYTES_MAX) {
      throw new HAProxyProtocolException(
          "the version 1 header has no line end (expected one within " + V1_BYTES_MAX + " bytes)");
    }
    return Math.max(1, HEADER_BYTES_MIN - in.readableBytes());
  }
}
