package bindery.apiclient;

import bindery.model.HostPort;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;

/** Builds a hint that names the JVM's proxy for an unreachable server, and how to bypass it. */
final class ProxyHint {
  private ProxyHint() {}

  static String of(HostPort server) {
    ProxySelector selector = ProxySelector.getDefault();
    if (selector == null) {
      return "";
    }
    try {
      // Same lookup as gRPC, which uses the first proxy.
      URI uri = new URI("https", null, server.host(), server.port(), null, null, null);
      Proxy proxy = selector.select(uri).get(0);
      return proxy.address() instanceof InetSocketAddress address
          ? String.format(
              " (Java is configured to use the proxy %s:%s; to bypass it, set"
                  + " BINDERY_JAVA_OPTS=-Dhttp.nonProxyHosts=%s)",
              address.getHostString(), address.getPort(), uri.getHost())
          : "";
    } catch (URISyntaxException e) {
      return ""; // gRPC then connects directly
    }
  }
}
