package bindery.model;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * Holds and parses a server's host and port, without resolving the host.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets
 * @param port 1..65535
 */
public record HostPort(String host, int port) {
  private static final int PORT_MAX = 0xffff;
  private static final int PORT_DIGITS_MAX = 5;
  private static final int NO_PORT = 0;
  private static final String NAME_RULE =
      "a host name contains only letters a to z, digits, hyphens and dots, and its last label"
          + " starts with a letter";
  private static final String UNDERSCORE_ADVICE =
      "underscores are not allowed in host names or certificates; use a DNS alias without one, or"
          + " the IP address";

  /**
   * Validates host and port.
   *
   * @throws IllegalArgumentException if the host is neither an address nor a name that is valid in
   *     URIs and certificates, or the port is out of range
   */
  public HostPort {
    if (host.isEmpty()) {
      throw new IllegalArgumentException("the host is missing");
    }
    if (host.indexOf(':') >= 0 ? !isIpv6(host) : !isName(host)) {
      throw new IllegalArgumentException(
          "\""
              + host
              + "\" is not a valid host: "
              + (host.indexOf('_') >= 0 ? UNDERSCORE_ADVICE : NAME_RULE));
    }
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("port " + port + " is out of range");
    }
  }

  /**
   * Parses {@code HOST:PORT} or {@code [IPV6]:PORT}.
   *
   * @throws IllegalArgumentException if the text is malformed; the message has the text, the error
   *     and the expected form
   */
  public static HostPort parse(String text) {
    return parse(text, NO_PORT);
  }

  /**
   * Parses {@code HOST}, {@code HOST:PORT}, {@code [IPV6]}, {@code [IPV6]:PORT} or a bare IPv6
   * address without a port.
   *
   * @param defaultPort 1..65535, used if the text has no port
   * @throws IllegalArgumentException if the text is malformed
   */
  public static HostPort parse(String text, int defaultPort) {
    try {
      return read(text, defaultPort);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid address \""
              + text
              + "\": "
              + e.getMessage()
              + " (expected "
              + (defaultPort == NO_PORT ? "" : "HOST, ")
              + "HOST:PORT or [IPV6]:PORT, with a port in 1.."
              + PORT_MAX
              + ")",
          e);
    }
  }

  /**
   * Like {@link #parse(String)}, for a caller that builds its own error message.
   *
   * @throws IllegalArgumentException if the text is malformed; the message has only the reason
   */
  public static HostPort read(String text) {
    return read(text, NO_PORT);
  }

  private static HostPort read(String text, int defaultPort) {
    int schemeEnd = text.indexOf("://");
    if (schemeEnd > 0) {
      throw new IllegalArgumentException(
          "this is a URL; omit " + text.substring(0, schemeEnd) + ":// and any path");
    }
    if (defaultPort == NO_PORT || !isGlobal(text)) {
      checkBrackets(text);
    }
    int hostEnd = hostEnd(text);
    String host = text.substring(0, hostEnd);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    String rest = text.substring(hostEnd);
    if (rest.isEmpty() && defaultPort == NO_PORT) {
      throw new IllegalArgumentException("the port is missing");
    }
    return new HostPort(host, rest.isEmpty() ? defaultPort : port(rest));
  }

  /** Rejects {@code ::1:5471}, where the last group could be a port or part of the address. */
  private static void checkBrackets(String text) {
    int colon = text.lastIndexOf(':');
    if (colon <= 0 || text.startsWith("[") || !isIpv6(text.substring(0, colon))) {
      return;
    }
    String port = text.substring(colon + 1);
    if (port.length() <= PORT_DIGITS_MAX && isNumber(port)) {
      throw new IllegalArgumentException(
          "an IPv6 address with a port needs brackets: write ["
              + text.substring(0, colon)
              + "]:"
              + port
              + (isIpv6(text)
                  ? ", or [" + text + "] if the last group is part of the address"
                  : ""));
    }
  }

  // Where the port is optional, 2001:db8::1:547 is an address; no host has the address ::1:547.
  private static boolean isGlobal(String text) {
    return isIpv6(text) && Ipv6Address.parse(text.split("%", 2)[0]).high() != 0;
  }

  private static boolean isIpv6(String text) {
    int zone = text.indexOf('%');
    try {
      var unused = Ipv6Address.parse(zone < 0 ? text : text.substring(0, zone));
      return text.chars().noneMatch(c -> c <= ' ' || "[]/".indexOf(c) >= 0);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  // gRPC, Ratis and HTTP all put the name in a URI, so it must be a valid URI host. Java would read
  // a plain number as an IPv4 address.
  private static boolean isName(String host) {
    try {
      return !isNumber(host)
          && host.equals(new URI(null, null, host, 1, null, null, null).getHost());
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static boolean isNumber(String text) {
    return !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  /**
   * Returns the end of the host: after its bracket, at the only colon, or at the end of the text.
   */
  private static int hostEnd(String text) {
    if (text.startsWith("[")) {
      return text.indexOf(']') + 1;
    }
    int colon = text.indexOf(':');
    return colon < 0 || text.indexOf(':', colon + 1) >= 0 ? text.length() : colon;
  }

  private static int port(String colonAndPort) {
    String digits = colonAndPort.substring(1);
    if (colonAndPort.charAt(0) != ':' || !isNumber(digits) || digits.length() > PORT_DIGITS_MAX) {
      throw new IllegalArgumentException("no valid port in \"" + colonAndPort + "\"");
    }
    return Integer.parseInt(digits);
  }

  /**
   * Returns whether the host is a loopback address or {@code localhost}. Other names are not
   * resolved.
   */
  public boolean isLoopback() {
    return isLoopback(host);
  }

  /** Like {@link #isLoopback()}, for a host without a port or brackets. */
  public static boolean isLoopback(String host) {
    return host.equals("localhost") || host.equals("::1") || host.matches("127(\\.[0-9]+){3}");
  }

  /** Returns {@code HOST:PORT} or {@code [IPV6]:PORT}. */
  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
