package bindery.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the single HTTP request of a {@link PageServer} connection, and passes it to the {@link
 * PageWorkers}. Confined to the event loop.
 */
// Nothing needs to wait for a close.
@SuppressWarnings("FutureReturnValueIgnored")
final class PageRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(PageRequestHandler.class);
  private static final String LIVEZ = "/livez";
  private static final PageResponse ALIVE = PageResponse.text(PageResponse.OK, "ok\n");

  private final HostHeaderCheck hostCheck;
  private final PageWorkers workers;
  private final Duration requestTimeout;
  private final AtomicLong unsentBytes;
  private boolean hasRequest;

  PageRequestHandler(
      HostHeaderCheck hostCheck,
      PageWorkers workers,
      Duration requestTimeout,
      AtomicLong unsentBytes) {
    this.unsentBytes = unsentBytes;
    this.hostCheck = hostCheck;
    this.workers = workers;
    this.requestTimeout = requestTimeout;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    closeIfIdle(context);
    context.fireChannelActive();
  }

  // The TLS handshake has its own timeout, so the timer restarts while one is in progress.
  private void closeIfIdle(ChannelHandlerContext context) {
    Runnable check =
        () -> {
          SslHandler tls = context.pipeline().get(SslHandler.class);
          if (tls != null && !tls.handshakeFuture().isDone()) {
            tls.handshakeFuture().addListener(done -> closeIfIdle(context));
          } else if (!hasRequest) {
            context.close();
          }
        };
    context.executor().schedule(check, requestTimeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (hasRequest) {
      return;
    }
    hasRequest = true;
    ResponseWriter writer = new ResponseWriter(context.channel(), unsentBytes);
    if (!request.decoderResult().isSuccess()) {
      writer.send(PageResponse.BAD_REQUEST);
      return;
    }
    if (!hostCheck.allows(request)) {
      LOG.warn(
          "event=http_host_refused {} sent {} (expected {}); refused the HTTP request with"
              + " status 421; use one of these names in the URL",
          context.channel().remoteAddress(),
          HeaderFormatter.format(request, HttpHeaderNames.HOST),
          HostHeaderCheck.EXPECTED);
      writer.send(PageResponse.MISDIRECTED);
      return;
    }
    if (!request.method().equals(HttpMethod.HEAD) && !request.method().equals(HttpMethod.GET)) {
      writer.send(PageResponse.METHOD_NOT_ALLOWED);
      return;
    }
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    if (uri.rawPath().equals(LIVEZ)) {
      writer.send(ALIVE); // bypasses the workers, which may be busy
      return;
    }
    workers.respond(
        new PageRequest(
            uri.rawPath(),
            uri.rawQuery(),
            request.protocolVersion(),
            request.headers(),
            (InetSocketAddress) context.channel().remoteAddress(),
            (InetSocketAddress) context.channel().localAddress(),
            Optional.ofNullable(context.pipeline().get(SslHandler.class))
                .map(tls -> tls.engine().getSession())),
        writer);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug(
        "event=http_failed {} {}; closing this HTTP connection after the error",
        HttpResponseStatus.BAD_REQUEST,
        cause.toString());
    context.close();
  }
}
