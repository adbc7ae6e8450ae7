package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Parses the JSON output of {@code ip -N -j -6 route show table all}. It streams, since a router
 * may have hundreds of thousands of routes.
 *
 * <pre>{@code
 * [{"dst":"3fff:0:100::/56","gateway":"fe80::1","dev":"eth1","protocol":"154","metric":2048,"flags":[],"expires":7265,"pref":"medium"}]
 * }</pre>
 *
 * <p>{@code protocol} is absent for {@code boot}, the protocol of manual routes. {@code gateway} is
 * absent if a route has none or several.
 */
final class IpRouteParser {
  static final int BOOT = 3;
  static final String DEFAULT = "default";

  private IpRouteParser() {}

  /**
   * Reads all routes.
   *
   * @param skipped receives the reason for each unreadable route
   * @throws IOException if the input is not a list of routes, or is truncated
   */
  static void read(InputStream in, Consumer<KernelRoute> receiver, Consumer<String> skipped)
      throws IOException {
    try (JsonParser json = IpCommand.jsonParser(in)) {
      if (json.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("the output is not JSON (expected " + IpCommand.VERSION + ")");
      }
      while (json.nextToken() == JsonToken.START_OBJECT) {
        parseRoute(json, skipped).ifPresent(receiver);
      }
      if (json.currentToken() != JsonToken.END_ARRAY) {
        throw new IOException(
            "the output has an entry that is not a route: " + json.currentToken());
      }
    }
  }

  // Before iproute2 6.3, the fields of an encapsulation are mixed with those of the route. They
  // come after the route's "dst" and before its "dev", and may be named "dst" or "table" too.
  private static Optional<KernelRoute> parseRoute(JsonParser json, Consumer<String> skipped)
      throws IOException {
    String prefix = null;
    String nextHop = "::";
    String device = "";
    long table = Route.MAIN_TABLE;
    int protocol = BOOT;
    long metric = 0;
    long expires = KernelRoute.NEVER;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      switch (name) {
        case "dst" -> prefix = prefix == null ? json.getText() : prefix;
        case "gateway" -> nextHop = json.getText();
        case "dev" -> {
          device = json.getText();
          table = Route.MAIN_TABLE;
        }
        case "table" -> table = json.getValueAsLong(Route.MAIN_TABLE);
        case "protocol" -> protocol = json.getValueAsInt(BOOT);
        case "metric" -> metric = json.getValueAsLong();
        case "expires" -> expires = json.getValueAsLong();
        default -> {}
      }
      json.skipChildren();
    }
    try {
      Route route =
          new Route(
              parsePrefix(prefix == null ? DEFAULT : prefix),
              Ipv6Address.parse(nextHop),
              device,
              table);
      return Optional.of(new KernelRoute(route, protocol, metric, expires));
    } catch (IllegalArgumentException e) {
      skipped.accept(prefix + ": " + e.getMessage());
      return Optional.empty();
    }
  }

  // A host route is printed without a length, and the default route without a prefix.
  static Ipv6Prefix parsePrefix(String text) {
    if (text.equals(DEFAULT)) {
      return new Ipv6Prefix(Ipv6Address.UNSPECIFIED, 0);
    }
    return text.indexOf('/') < 0
        ? new Ipv6Prefix(Ipv6Address.parse(text), 128)
        : Ipv6Prefix.parse(text);
  }
}
