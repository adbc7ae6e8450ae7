package bindery.http;

import bindery.base.InputFiles;

/** Holds the status, media type and body of a complete HTTP response. */
public record PageResponse(int status, String type, String body) implements Page {
  public static final int OK = 200;

  public static final int FORBIDDEN = 403;

  public static final int UNAVAILABLE = 503;

  public static final PageResponse NOT_FOUND = text(404, "no such page\n");

  /** The response to a malformed request, or to one whose line or headers are too long. */
  public static final PageResponse BAD_REQUEST =
      text(
          400,
          "malformed or oversized HTTP request (expected a request line of at most %s, and at most %s of headers)\n"
              .formatted(
                  InputFiles.formatLimit(PageServer.LINE_BYTES_MAX),
                  InputFiles.formatLimit(PageServer.HEADER_BYTES_MAX)));

  static final PageResponse BODY_TOO_LARGE =
      text(
          413,
          "the request's body is larger than "
              + InputFiles.formatLimit(PageServer.BODY_BYTES_MAX)
              + " (expected no body)\n");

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
