package bindery.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the single HTTP request of a {@link PageServer} connection, then closes it. Responses are
 * computed on worker threads, which may block.
 */
// Nothing needs to wait for a close.
@SuppressWarnings("FutureReturnValueIgnored")
final class PageRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(PageRequestHandler.class);
  private static final String LIVEZ = "/livez";
  private static final PageResponse ALIVE = PageResponse.text(PageResponse.OK, "ok\n");

  private final HostHeaderCheck hostCheck;
  private final PageProvider pages;
  private final Executor workers;
  private final Duration requestTimeout;
  private boolean hasRequest; // confined to the event loop

  PageRequestHandler(
      HostHeaderCheck hostCheck, PageProvider pages, Executor workers, Duration requestTimeout) {
    this.hostCheck = hostCheck;
    this.pages = pages;
    this.workers = workers;
    this.requestTimeout = requestTimeout;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    var unused =
        context
            .executor()
            .schedule(
                () -> {
                  if (!hasRequest) {
                    context.close();
                  }
                },
                requestTimeout.toMillis(),
                TimeUnit.MILLISECONDS);
    context.fireChannelActive();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (hasRequest) {
      return;
    }
    hasRequest = true;
    boolean isHead = request.method().equals(HttpMethod.HEAD);
    if (!request.decoderResult().isSuccess()) {
      send(context, PageResponse.BAD_REQUEST, isHead);
      return;
    }
    if (!hostCheck.allows(request)) {
      LOG.warn(
          "event=http_host_refused {} sent {} (expected {}); refused the HTTP request with"
              + " status 421; use one of these names in the URL",
          context.channel().remoteAddress(),
          HeaderFormatter.format(request, HttpHeaderNames.HOST),
          HostHeaderCheck.EXPECTED);
      send(context, PageResponse.MISDIRECTED, isHead);
      return;
    }
    if (!isHead && !request.method().equals(HttpMethod.GET)) {
      send(context, PageResponse.METHOD_NOT_ALLOWED, isHead);
      return;
    }
    String uri = request.uri();
    if (uri.equals(LIVEZ) || uri.startsWith(LIVEZ + "?")) {
      send(context, ALIVE, isHead); // bypasses the workers, which may be busy
      return;
    }
    try {
      workers.execute(() -> send(context, render(uri), isHead));
    } catch (RejectedExecutionException e) {
      send(context, PageResponse.BUSY, isHead);
    }
  }

  private PageResponse render(String uri) {
    int query = uri.indexOf('?');
    try {
      return query < 0
          ? pages.page(uri, "")
          : pages.page(uri.substring(0, query), uri.substring(query + 1));
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "event=http_answer_failed cannot serve the HTTP request for {} because of an"
              + " internal error; replying with status 500; report this as a bug",
          uri,
          e);
      return PageResponse.INTERNAL_ERROR;
    }
  }

  private static void send(ChannelHandlerContext context, PageResponse page, boolean isHead) {
    context.writeAndFlush(page.toNettyResponse(isHead)).addListener(ChannelFutureListener.CLOSE);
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
