package bindery.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.resolver.HostsFileEntriesResolver;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the {@code Host} header (RFC 9110 7.2) of HTTP requests to prevent DNS rebinding. In
 * that attack, a web page resolves its own name to 127.0.0.1 so that the browser lets it read local
 * services.
 *
 * <p>A loopback listener accepts an IP address, {@code localhost}, this host's name, or a name in
 * its hosts file as of startup. Other listeners accept any name, since theirs cannot be listed
 * here. Requests without {@code Host} or with HTTP/1.0 do not come from a browser, and pass.
 * Thread-safe.
 */
public final class HostHeaderCheck {
  /** Describes the accepted values, for error messages. */
  public static final String EXPECTED =
      "a Host header with an IP address, localhost, this host's name or a name from its hosts file,"
          + " because this port listens on loopback";

  private static final Logger LOG = LoggerFactory.getLogger(HostHeaderCheck.class);
  private static final Path HOSTNAME_FILE = Path.of("/proc/sys/kernel/hostname");
  private static final String LOCAL = "localhost";

  private final boolean isAnyAllowed;
  private final String hostname;

  private HostHeaderCheck(boolean isAnyAllowed, String hostname) {
    this.isAnyAllowed = isAnyAllowed;
    this.hostname = hostname;
  }

  public static HostHeaderCheck forListener(InetSocketAddress listener) {
    return listener.getAddress().isLoopbackAddress()
        ? new HostHeaderCheck(false, readHostname())
        : new HostHeaderCheck(true, "");
  }

  // The JDK would also resolve the name, which takes seconds if a name server is down.
  private static String readHostname() {
    try {
      return Files.readString(HOSTNAME_FILE).strip().toLowerCase(Locale.ROOT);
    } catch (IOException e) {
      LOG.debug(
          "event=host_name_unknown cannot read this host's name, so HTTP requests that use"
              + " it may be refused: {}",
          e.toString());
      return LOCAL;
    }
  }

  public boolean allows(HttpRequest request) {
    return isAnyAllowed
        || request.protocolVersion().equals(HttpVersion.HTTP_1_0)
        || request.headers().getAll(HttpHeaderNames.HOST).stream().allMatch(this::isLocalHost);
  }

  /** Returns whether a Host header is a loopback address or a name that is reserved for one. */
  public static boolean isLoopback(String header) {
    String host = normalize(header);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address != null
        ? address.isLoopbackAddress()
        : host.equals(LOCAL) || host.endsWith("." + LOCAL); // RFC 6761 6.3
  }

  private boolean isLocalHost(String header) {
    String host = normalize(header);
    return host.isEmpty()
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host)
        || isLoopback(header)
        || host.equals(hostname)
        || HostsFileEntriesResolver.DEFAULT.address(host, ResolvedAddressTypes.IPV4_PREFERRED)
            != null;
  }

  private static String normalize(String header) {
    String host = withoutPort(header.strip()).toLowerCase(Locale.ROOT);
    return host.length() > 1 && host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }

  // Kea writes an IPv6 address without the brackets that separate it from a port.
  private static String withoutPort(String header) {
    int colon = header.lastIndexOf(':');
    boolean isPort =
        colon >= 0 && (header.indexOf(':') == colon || header.startsWith("]", colon - 1));
    return isPort ? header.substring(0, colon) : header;
  }
}
