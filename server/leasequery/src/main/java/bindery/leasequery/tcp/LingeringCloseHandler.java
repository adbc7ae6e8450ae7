package bindery.leasequery.tcp;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection gracefully after its last answer: sends FIN, discards input until the
 * requestor's FIN or for at most 5 s, then closes. Under TLS, close_notify precedes the FIN.
 *
 * <p>Closing a socket with unread input resets it, which would destroy the answer in transit.
 * Replaces {@link FrameDecoder} in the pipeline; confined to the event loop.
 */
// A failed close is reported as a channel event.
@SuppressWarnings("FutureReturnValueIgnored")
final class LingeringCloseHandler extends ChannelInboundHandlerAdapter {
  static final int DISCARD_READ_BYTES = 4_096;

  private static final long LINGER_SECONDS = 5;

  private @Nullable ScheduledFuture<?> timeout;

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    timeout = context.executor().schedule(() -> context.close(), LINGER_SECONDS, TimeUnit.SECONDS);
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls == null) {
      sendFin(context);
    } else {
      tls.closeOutbound().addListener(future -> sendFin(context));
    }
    context.read();
  }

  private static void sendFin(ChannelHandlerContext context) {
    ((DuplexChannel) context.channel())
        .shutdownOutput()
        .addListener(
            shutdown -> {
              if (!shutdown.isSuccess()) {
                context.close();
              }
            });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      context.close();
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }
}
