package bindery.leasequery.tcp;

import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.RequestorAddress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a direct connection that starts with a PROXY header. Otherwise the header would look like
 * the start of a large query, and the connection would time out without a useful log line.
 *
 * <p>First in the pipeline until the first bytes have been checked; confined to the event loop.
 */
public final class UnlistedProxyDetector extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(UnlistedProxyDetector.class);

  private final RequestorAddress peer;
  private final ServerContext serverContext;
  private final ByteBuf start = Unpooled.wrappedBuffer(new byte[ProxySignature.SIZE]).clear();

  UnlistedProxyDetector(RequestorAddress peer, ServerContext serverContext) {
    this.peer = peer;
    this.serverContext = serverContext;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    start.writeBytes(in, in.readerIndex(), Math.min(in.readableBytes(), start.writableBytes()));
    boolean mayBeHeader =
        ProxySignature.V1.matchesStartOf(start) || ProxySignature.V2.matchesStartOf(start);
    if (mayBeHeader && !start.isWritable()) {
      in.release();
      refuse(context);
      return;
    }
    context.fireChannelRead(in);
    if (!mayBeHeader) {
      context.pipeline().remove(this);
    }
  }

  private void refuse(ChannelHandlerContext context) {
    serverContext.stats().proxyHeaderErrors.incrementAndGet();
    LOG.warn(
        "event=proxy_not_listed from={} option=leasequery.proxies refused a leasequery connection"
            + " that starts with a PROXY header, because its address is not a listed proxy; if it"
            + " is your proxy, add it to this option",
        peer);
    var unused = context.close();
  }
}
