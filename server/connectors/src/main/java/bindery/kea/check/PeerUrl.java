package bindery.kea.check;

import bindery.kea.config.KeaConfig;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * Holds the URL at which its HA peers reach a Kea server. One of three programs has that port: the
 * HA hook's own listener, an HTTP control socket of the server (Kea 3), or a control agent.
 */
record PeerUrl(URI uri) {
  private static final String SOCKET_ADDRESS_DEFAULT = "127.0.0.1";
  private static final int SOCKET_PORT_DEFAULT = 8_000;

  /** Returns this server's URL in a relationship; empty unless it has a host and a port. */
  static Optional<PeerUrl> ofThisServer(JsonNode relationship) {
    try {
      URI uri = new URI(KeaConfig.thisPeer(relationship).path("url").asText());
      boolean isValid = String.valueOf(uri.getScheme()).matches("https?") && uri.getPort() > 0;
      return isValid ? Optional.of(new PeerUrl(uri)) : Optional.empty();
    } catch (URISyntaxException e) {
      return Optional.empty(); // Kea reports that when it starts
    }
  }

  /** Returns whether an HTTP control socket in these {@code Dhcp6} settings has this URL's port. */
  boolean isControlSocketIn(JsonNode global) {
    for (JsonNode socket : global.path("control-sockets")) {
      if (isServedBy(socket)) {
        return true;
      }
    }
    return isServedBy(global.path("control-socket"));
  }

  private boolean isServedBy(JsonNode socket) {
    if (!socket.path("socket-type").asText().matches("https?")
        || socket.path("socket-port").asInt(SOCKET_PORT_DEFAULT) != uri.getPort()) {
      return false;
    }
    try {
      InetAddress bound =
          InetAddress.getByName(socket.path("socket-address").asText(SOCKET_ADDRESS_DEFAULT));
      InetAddress own = InetAddress.getByName(uri.getHost());
      // A socket on :: also takes the port of each IPv4 address.
      return bound.isAnyLocalAddress()
          ? bound instanceof Inet6Address || !(own instanceof Inet6Address)
          : bound.equals(own);
    } catch (UnknownHostException e) {
      return false; // Kea accepts only IP addresses there
    }
  }
}
