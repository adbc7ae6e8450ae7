package bindery.kea.ha.listener;

import bindery.feeder.GapTracker;
import bindery.http.PageResponse;
import bindery.kea.syntax.JsonText;
import bindery.util.NetworkErrors;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the HTTP requests of one connection, from Kea or for a page, one at a time. */
// Nothing needs to wait for a channel to close.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HaHttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(HaHttpHandler.class);
  private static final int PIPELINED_MAX = 16;
  private static final String JSON = "application/json";
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private final HaCommandHandler commands;
  private final Function<String, Optional<PageResponse>> pages;
  private final GapTracker gaps;

  // Accessed only on the event loop.
  private final Deque<Supplier<CompletableFuture<FullHttpResponse>>> waiting = new ArrayDeque<>();
  private boolean isBusy;

  /**
   * Creates a handler.
   *
   * @param pages finds a read-only page by its path
   * @param gaps notified when an unreadable request may have carried an update
   */
  public HaHttpHandler(
      HaCommandHandler commands, Function<String, Optional<PageResponse>> pages, GapTracker gaps) {
    this.commands = commands;
    this.pages = pages;
    this.gaps = gaps;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (waiting.size() >= PIPELINED_MAX) {
      gaps.open(
          "closed a connection that sent too many requests without waiting for the responses");
      context.close();
      return;
    }
    waiting.add(prepare(request));
    processNext(context);
  }

  private Supplier<CompletableFuture<FullHttpResponse>> prepare(FullHttpRequest request) {
    if (!request.decoderResult().isSuccess()) {
      gaps.open("received a request that is not valid HTTP");
      return () -> completedResponse(HttpResponseStatus.BAD_REQUEST, "text/plain", "not HTTP\n");
    }
    Optional<PageResponse> page =
        request.method().equals(HttpMethod.GET) ? pages.apply(request.uri()) : Optional.empty();
    if (page.isPresent()) {
      return () -> completedResponse(HttpResponseStatus.OK, page.get().type(), page.get().body());
    }
    if (!request.method().equals(HttpMethod.POST)) {
      return () ->
          completedResponse(
              HttpResponseStatus.METHOD_NOT_ALLOWED,
              "text/plain",
              "method not allowed (expected POST with a Kea command, GET /metrics or GET /status)\n");
    }
    byte[] body = ByteBufUtil.getBytes(request.content());
    return () ->
        handleCommand(body)
            .handle(
                (reply, failure) ->
                    response(HttpResponseStatus.OK, JSON, toJsonBody(reply, failure)));
  }

  private static CompletableFuture<FullHttpResponse> completedResponse(
      HttpResponseStatus status, String type, String body) {
    return CompletableFuture.completedFuture(response(status, type, body));
  }

  private void processNext(ChannelHandlerContext context) {
    while (isReady(context) && !waiting.isEmpty()) {
      CompletableFuture<FullHttpResponse> response = waiting.remove().get();
      if (response.isDone()) {
        context.writeAndFlush(response.join());
      } else {
        isBusy = true;
        response.thenAcceptAsync(completed -> onResponse(context, completed), context.executor());
      }
    }
    // Each change costs a system call, so reading pauses only if it must.
    context.channel().config().setAutoRead(isReady(context));
  }

  private boolean isReady(ChannelHandlerContext context) {
    return !isBusy && context.channel().isWritable();
  }

  private void onResponse(ChannelHandlerContext context, FullHttpResponse response) {
    isBusy = false;
    context.writeAndFlush(response);
    processNext(context);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    context.executor().execute(() -> processNext(context)); // this may be inside a write
  }

  private CompletableFuture<String> handleCommand(byte[] body) {
    try {
      JsonNode request = MAPPER.readTree(JsonText.decodeUtf8(body));
      return commands.handle(request == null ? MAPPER.createObjectNode() : request);
    } catch (JsonProcessingException e) {
      return refuse("not JSON: " + JsonText.describeError(e));
    } catch (CharacterCodingException e) {
      return refuse("not JSON: invalid UTF-8");
    } catch (RuntimeException e) {
      LOG.error(
          "event=kea_request_failed internal error in a request from Kea; the next"
              + " reconciliation with Kea recovers its lease updates; this is a bug, please"
              + " report it",
          e);
      return refuse("internal error: see the feeder's log");
    }
  }

  private CompletableFuture<String> refuse(String text) {
    gaps.open("cannot process a request from Kea: " + text);
    LOG.warn(
        "event=kea_request_refused {}; refused this request to the listener for Kea;"
            + " if Kea sent it, the next reconciliation recovers its lease updates",
        text);
    return CompletableFuture.failedFuture(new IllegalArgumentException(text));
  }

  // Kea requires a JSON array and a Content-Length header.
  private static String toJsonBody(@Nullable String reply, @Nullable Throwable failure) {
    String element =
        reply != null
            ? reply
            : MAPPER
                .createObjectNode()
                .put("result", 1)
                .put("text", failure == null ? "" : String.valueOf(failure.getMessage()))
                .toString();
    return "[" + element + "]";
  }

  private static FullHttpResponse response(HttpResponseStatus status, String type, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(bytes));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
    return response;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof IdleStateEvent) {
      context.close();
    } else {
      super.userEventTriggered(context, event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Throwable nested = cause.getCause();
    if (cause instanceof SSLException || nested instanceof SSLException) {
      LOG.warn(
          "event=kea_tls_refused TLS failed on the connection from {}: {}; closing it;"
              + " if this is Kea, its lease updates do not arrive: check the certificates on"
              + " both sides",
          context.channel().remoteAddress(),
          NetworkErrors.describe(cause));
    } else {
      LOG.debug(
          "event=kea_connection_failed {}; closing this connection to the listener for Kea",
          cause.toString());
    }
    context.close();
  }
}
