package bindery.http;

/** Holds the status, media type and body of a complete HTTP response. */
public record PageResponse(int status, String type, String body) implements Page {
  public static final int OK = 200;

  public static final int FORBIDDEN = 403;

  public static final int UNAVAILABLE = 503;

  public static final PageResponse NOT_FOUND = text(404, "no such page\n");

  /** The response to a malformed or oversized request. */
  public static final PageResponse BAD_REQUEST = text(400, "malformed or oversized HTTP request\n");

  static final PageResponse METHOD_NOT_ALLOWED =
      text(405, "method not allowed (expected GET or HEAD)\n");

  static final PageResponse MISDIRECTED = text(421, "expected " + HostHeaderCheck.EXPECTED + "\n");

  static final PageResponse INTERNAL_ERROR =
      text(500, "internal error; see the log of this process\n");

  static final PageResponse BUSY = text(UNAVAILABLE, "too many concurrent requests; retry later\n");

  public static PageResponse text(int status, String body) {
    return new PageResponse(status, "text/plain; charset=utf-8", body);
  }
}
