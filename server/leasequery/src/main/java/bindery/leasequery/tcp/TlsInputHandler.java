package bindery.leasequery.tcp;

import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.RequestorAddress;
import bindery.tls.HandshakeDiagnoser;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Buffers the decrypted input of a TLS connection and passes it on like a plain socket read: only
 * on request, never beyond the current frame, and only after the client certificate is authorized.
 *
 * <p>Reads from the socket only when the buffer is empty, so it holds at most one TLS record plus
 * one read, 20 KiB. Confined to the event loop.
 */
// A failed close is reported as a channel event.
@SuppressWarnings("FutureReturnValueIgnored")
final class TlsInputHandler extends ChannelDuplexHandler {
  private final RequestorAddress requestor;
  private final LeasequeryTls tls;
  private final LeasequeryStats stats;
  private final IntSupplier missingBytes;
  private final Deque<ByteBuf> buffered = new ArrayDeque<>();

  private boolean isAuthorized;
  private boolean isReadRequested;
  private boolean isDelivering;
  private boolean isInputEnded;
  private boolean isShutdownFired;

  TlsInputHandler(
      RequestorAddress requestor,
      LeasequeryTls tls,
      LeasequeryStats stats,
      IntSupplier missingBytes) {
    this.requestor = requestor;
    this.tls = tls;
    this.stats = stats;
    this.missingBytes = missingBytes;
  }

  @Override
  public void read(ChannelHandlerContext context) {
    isReadRequested = true;
    deliver(context);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    buffered.add((ByteBuf) message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    deliver(context);
  }

  // The next handler requests more input from within its callback, so loop instead of recursing.
  private void deliver(ChannelHandlerContext context) {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    try {
      while (isAuthorized && isReadRequested && !buffered.isEmpty()) {
        isReadRequested = false;
        ByteBuf head = buffered.element();
        int size = Math.min(Math.max(1, missingBytes.getAsInt()), head.readableBytes());
        ByteBuf piece = head.readRetainedSlice(size);
        if (!head.isReadable()) {
          buffered.remove().release();
        }
        context.fireChannelRead(piece);
        context.fireChannelReadComplete();
      }
      if (isAuthorized && isInputEnded && buffered.isEmpty() && !isShutdownFired) {
        isShutdownFired = true;
        context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
      }
    } finally {
      isDelivering = false;
    }
    if (isReadRequested && buffered.isEmpty() && !isInputEnded) {
      context.read();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      onHandshakeDone(context, handshake);
    } else if (event instanceof SslCloseCompletionEvent
        || event instanceof ChannelInputShutdownEvent) {
      isInputEnded = true;
      deliver(context);
      if (!isAuthorized) {
        context.close();
      }
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  private void onHandshakeDone(
      ChannelHandlerContext context, SslHandshakeCompletionEvent handshake) {
    Optional<String> rejectionReason =
        handshake.isSuccess()
            ? tls.rejectionReason(
                context.pipeline().get(SslHandler.class).engine().getSession(), requestor)
            : Optional.of(HandshakeDiagnoser.explainAtServer(handshake.cause()));
    if (rejectionReason.isPresent()) {
      stats.requestorsRejected.incrementAndGet();
      if (!(handshake.cause() instanceof ClosedChannelException)) { // do not log port probes
        tls.logRefused(requestor, rejectionReason.get());
      }
      context.close();
    } else {
      isAuthorized = true;
      deliver(context);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!isAuthorized) {
      context.close(); // the handshake completion event reports it
    } else if (cause instanceof DecoderException && cause.getCause() != null) {
      context.fireExceptionCaught(cause.getCause());
    } else {
      context.fireExceptionCaught(cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    release();
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    release();
  }

  private void release() {
    buffered.forEach(ByteBuf::release);
    buffered.clear();
  }
}
