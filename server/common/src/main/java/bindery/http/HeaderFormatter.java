package bindery.http;

import io.netty.handler.codec.http.HttpRequest;

/** Formats an HTTP request header for a message, as {@code Host: n1} or {@code no Host}. */
public final class HeaderFormatter {
  private static final int SHOWN_MAX = 100;

  private HeaderFormatter() {}

  public static String format(HttpRequest request, CharSequence name) {
    String value = request.headers().get(name);
    if (value == null) {
      return "no " + name;
    }
    return name
        + ": "
        + (value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "...");
  }
}
