package bindery.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/** Holds the status, media type and body of an HTTP response. */
public record PageResponse(int status, String type, String body) {
  public static final int OK = 200;

  public static final int UNAVAILABLE = 503;

  public static final PageResponse NOT_FOUND = text(404, "no such page\n");

  /** The response to a malformed or oversized request. */
  static final PageResponse BAD_REQUEST = text(400, "malformed or oversized HTTP request\n");

  static final PageResponse METHOD_NOT_ALLOWED =
      text(405, "method not allowed (expected GET or HEAD)\n");

  static final PageResponse MISDIRECTED = text(421, "expected " + HostHeaderCheck.EXPECTED + "\n");

  static final PageResponse INTERNAL_ERROR =
      text(500, "internal error; see the log of this process\n");

  static final PageResponse BUSY = text(UNAVAILABLE, "too many concurrent requests; retry later\n");

  public static PageResponse text(int status, String body) {
    return new PageResponse(status, "text/plain; charset=utf-8", body);
  }

  /** Builds the Netty response. For HEAD it omits the body but keeps its length. */
  FullHttpResponse toNettyResponse(boolean isHead) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(bytes));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length)
        .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
        .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "default-src 'self'; frame-ancestors 'none'")
        .set("x-content-type-options", "nosniff")
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    if (status == METHOD_NOT_ALLOWED.status) {
      response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
    }
    return response;
  }
}
