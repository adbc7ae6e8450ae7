package bindery.kea.ha.listener;

import bindery.http.HeaderFormatter;
import bindery.http.HostHeaderCheck;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Optional;

/**
 * Validates the headers of an HA request, to block requests forged by a web page. A valid request
 * has no {@code Origin}, an allowed {@code Host}, and a body of type {@code application/json}, as
 * every Kea version sends. A browser adds an origin and cannot send that type without a preflight
 * request. Thread-safe.
 */
public final class KeaRequestValidator {
  private final HostHeaderCheck allowedHosts;

  public KeaRequestValidator(HostHeaderCheck allowedHosts) {
    this.allowedHosts = allowedHosts;
  }

  record Violation(HttpResponseStatus status, String message) {}

  Optional<Violation> validate(HttpRequest request) {
    if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
      return violation(
          HttpResponseStatus.FORBIDDEN,
          HeaderFormatter.format(request, HttpHeaderNames.ORIGIN),
          "no Origin header, because only web browsers send one");
    }
    if (!allowedHosts.allows(request)) {
      return violation(
          HttpResponseStatus.MISDIRECTED_REQUEST,
          HeaderFormatter.format(request, HttpHeaderNames.HOST),
          HostHeaderCheck.EXPECTED);
    }
    CharSequence type = HttpUtil.getMimeType(request);
    if (request.method().equals(HttpMethod.POST)
        && !HttpHeaderValues.APPLICATION_JSON.contentEqualsIgnoreCase(type)) {
      return violation(
          HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
          HeaderFormatter.format(request, HttpHeaderNames.CONTENT_TYPE),
          "Content-Type: application/json");
    }
    return Optional.empty();
  }

  private static Optional<Violation> violation(
      HttpResponseStatus status, String actual, String expected) {
    return Optional.of(new Violation(status, actual + " (expected " + expected + ")"));
  }
}
