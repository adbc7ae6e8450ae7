package bindery.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Writes one response with the security headers, and then closes the connection. Netty's codec
 * omits the body of a response to HEAD.
 */
// Nothing needs to wait for a close.
@SuppressWarnings("FutureReturnValueIgnored")
final class PageWriter implements StreamedPage.Output {
  // Trusted Types make the browser reject any script that would parse a string as HTML.
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; object-src 'none';"
          + " frame-ancestors 'none'; require-trusted-types-for 'script'";

  private final Channel channel;

  PageWriter(Channel channel) {
    this.channel = channel;
  }

  /** Sends a complete response. Does not block. */
  void send(PageResponse page) {
    ByteBuf body = encode(page.body());
    HttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()), body);
    setHeaders(response, page.type());
    HttpUtil.setContentLength(response, body.readableBytes());
    if (page.status() == PageResponse.METHOD_NOT_ALLOWED.status()) {
      response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
    }
    channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  /**
   * Runs the page's body and sends it in chunks. Blocks. After a failure the last chunk is missing,
   * so the client knows that the body is incomplete.
   */
  void stream(StreamedPage page) throws IOException {
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    setHeaders(response, page.type());
    HttpUtil.setTransferEncodingChunked(response, true);
    try {
      writeAndWait(response);
      page.body().writeTo(this);
      writeAndWait(LastHttpContent.EMPTY_LAST_CONTENT);
    } finally {
      channel.close();
    }
  }

  @Override
  public void write(String text) throws IOException {
    writeAndWait(new DefaultHttpContent(encode(text)));
  }

  @Override
  public boolean isClosed() {
    return !channel.isActive();
  }

  // The pipeline's write timeout bounds the wait.
  private void writeAndWait(Object message) throws IOException {
    try {
      ChannelFuture written = channel.writeAndFlush(message).await();
      if (!written.isSuccess()) {
        throw new IOException("the client has disconnected or stopped reading", written.cause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the HTTP server is stopping");
    }
  }

  private static ByteBuf encode(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void setHeaders(HttpResponse response, String type) {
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
