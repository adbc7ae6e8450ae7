package bindery.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes one response with the security headers, and then closes the connection. Netty's codec
 * omits the body of a response to HEAD.
 */
// Nothing needs to wait for a close.
@SuppressWarnings("FutureReturnValueIgnored")
final class ResponseWriter {
  // Trusted Types make the browser reject any script that would parse a string as HTML.
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; object-src 'none';"
          + " frame-ancestors 'none'; require-trusted-types-for 'script'";

  private static final int SMALL_PAGE_BYTES = 64 << 10;
  private static final long UNSENT_BYTES_MAX = 32 << 20;
  private static final Duration STREAM_WAIT_MAX = Duration.ofMinutes(2);

  private final Channel channel;
  private final AtomicLong unsentBytes;

  /** Creates a writer. {@code unsentBytes} counts the complete responses of all connections. */
  ResponseWriter(Channel channel, AtomicLong unsentBytes) {
    this.channel = channel;
    this.unsentBytes = unsentBytes;
  }

  /**
   * Sends a complete response. Does not block. While clients leave too much unread, a large
   * response is replaced by status 503.
   */
  void send(PageResponse page) {
    if (page.body().length() > SMALL_PAGE_BYTES && unsentBytes.get() > UNSENT_BYTES_MAX) {
      send(PageResponse.BUSY);
    } else {
      send(page.status(), page.type(), page.body().getBytes(StandardCharsets.UTF_8));
    }
  }

  void send(int status, String type, byte[] body) {
    HttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(body));
    setHeaders(response, type);
    HttpUtil.setContentLength(response, body.length);
    if (status == PageResponse.METHOD_NOT_ALLOWED.status()) {
      response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
    }
    int size = body.length;
    unsentBytes.addAndGet(size);
    channel
        .writeAndFlush(response)
        .addListener(sent -> unsentBytes.addAndGet(-size))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /** Runs the page's body and sends it. Blocks. */
  void stream(StreamedPage page, HttpVersion clientVersion) throws IOException {
    new PageStream(channel, this, page, clientVersion, STREAM_WAIT_MAX).run();
  }

  static void setHeaders(HttpResponse response, String type) {
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
        .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY)
        .set("x-content-type-options", "nosniff")
        .set("cross-origin-resource-policy", "same-origin")
        .set("referrer-policy", "same-origin")
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
  }
}
