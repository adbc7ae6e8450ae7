package bindery.kea.ha.listener;

import bindery.feeder.GapTracker;
import bindery.kea.ha.options.BasicAuthCredentials;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects invalid or unauthenticated HTTP requests on one HA connection before their body is
 * buffered. Closes the connection if a request is not complete within {@value #REQUEST_SECONDS_MAX}
 * s.
 */
// Nothing needs to wait for a channel to close.
@SuppressWarnings("FutureReturnValueIgnored")
public final class KeaRequestFilter extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(KeaRequestFilter.class);
  private static final int REQUEST_SECONDS_MAX = 30;

  private final KeaRequestValidator validator;
  private final Optional<BasicAuthCredentials> credentials;
  private final Consumer<Boolean> onPasswordChecked;
  private final GapTracker gaps;

  // Accessed only on the event loop.
  private @Nullable ScheduledFuture<?> deadline;
  private boolean isRefused;

  /**
   * Creates a filter.
   *
   * @param credentials the required credentials; empty for none
   * @param onPasswordChecked learns whether a command with the right user name was accepted
   * @param gaps notified when authentication fails, since an update may be lost
   */
  public KeaRequestFilter(
      KeaRequestValidator validator,
      Optional<BasicAuthCredentials> credentials,
      Consumer<Boolean> onPasswordChecked,
      GapTracker gaps) {
    this.validator = validator;
    this.credentials = credentials;
    this.onPasswordChecked = onPasswordChecked;
    this.gaps = gaps;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    if (part instanceof HttpRequest request && !isRefused) {
      Optional<KeaRequestValidator.Violation> violation = validator.validate(request);
      if (violation.isPresent()) {
        refuse(context, violation.get());
      } else if (isAuthorized(request)) {
        Runnable closeConnection = context::close;
        deadline =
            context.executor().schedule(closeConnection, REQUEST_SECONDS_MAX, TimeUnit.SECONDS);
      } else {
        refuseUnauthorized(context);
      }
    }
    if (part instanceof LastHttpContent) {
      cancelDeadline();
    }
    if (isRefused) {
      ReferenceCountUtil.release(part);
    } else {
      context.fireChannelRead(part);
    }
  }

  private boolean isAuthorized(HttpRequest request) {
    if (credentials.isEmpty()) {
      return true;
    }
    String given = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
    // Prometheus may have the same user name, but only gets pages.
    boolean isCommand = request.method().equals(HttpMethod.POST);
    boolean isAccepted = credentials.get().accepts(given, isCommand);
    if (isCommand && (isAccepted || credentials.get().isUserOf(given))) {
      onPasswordChecked.accept(isAccepted);
    }
    return isAccepted;
  }

  // Opens no gap, because Kea never sends such a request. Otherwise a web page could trigger
  // endless reconciliations.
  private void refuse(ChannelHandlerContext context, KeaRequestValidator.Violation violation) {
    LOG.warn(
        "event=kea_request_refused {} sent a request with {}; refused it, because Kea"
            + " never sends such a request; find the sender, which may be a web page",
        context.channel().remoteAddress(),
        violation.message());
    sendAndClose(context, errorResponse(violation.status(), violation.message()));
  }

  private void refuseUnauthorized(ChannelHandlerContext context) {
    gaps.open(
        "refused a request with a missing or wrong user name or password; if Kea sent it, correct"
            + " basic-auth-user and basic-auth-password in Kea's configuration");
    LOG.warn(
        "event=kea_unauthorized {} sent a request with a missing or wrong user name"
            + " or password; refused it; if this is Kea, its lease updates do not arrive:"
            + " correct basic-auth-user and basic-auth-password in Kea's configuration",
        context.channel().remoteAddress());
    FullHttpResponse response = errorResponse(HttpResponseStatus.UNAUTHORIZED, "Unauthorized");
    response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"bindery\"");
    sendAndClose(context, response);
  }

  // Uses Kea's own error format, inside the array that Kea expects from a peer.
  private static FullHttpResponse errorResponse(HttpResponseStatus status, String text) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    byte[] body =
        json.arrayNode()
            .add(json.objectNode().put("result", status.code()).put("text", text))
            .toString()
            .getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
        .set(HttpHeaderNames.CONTENT_LENGTH, body.length);
    return response;
  }

  private void sendAndClose(ChannelHandlerContext context, FullHttpResponse response) {
    isRefused = true;
    context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelDeadline();
    context.fireChannelInactive();
  }
}
