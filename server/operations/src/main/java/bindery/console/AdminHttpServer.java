package bindery.console;

import bindery.admin.health.Readiness;
import bindery.http.PageServer;
import bindery.http.PageTls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Serves health checks, metrics, the console and the HTTP API over HTTP, within the limits of
 * {@link PageServer}.
 *
 * <p>{@code /livez} returns 200 while the process runs. {@code /readyz} returns 200 and any
 * warnings while the node can serve, and otherwise 503 and the reasons; {@code ?verbose} lists
 * every check. {@code /metrics} uses the Prometheus text format. {@code /} is the console. With
 * TLS, every path is served over both HTTP and HTTPS; {@link ConsoleAccess} decides who sees lease
 * data.
 */
public final class AdminHttpServer implements AutoCloseable {
  private final PageServer server;

  private AdminHttpServer(PageServer server) {
    this.server = server;
  }

  /** Starts listening. A failure to bind names the address and the option. */
  public static AdminHttpServer start(
      InetSocketAddress address,
      Readiness readiness,
      PrometheusRegistry metrics,
      StatusPage page,
      ConsoleAccess access)
      throws IOException {
    return start(address, readiness, metrics, page, access, PageServer.REQUEST_TIMEOUT);
  }

  static AdminHttpServer start(
      InetSocketAddress address,
      Readiness readiness,
      PrometheusRegistry metrics,
      StatusPage page,
      ConsoleAccess access,
      Duration requestTimeout)
      throws IOException {
    Optional<PageTls> tls = access.serverTls();
    AdminHttpRoutes routes = new AdminHttpRoutes(readiness, metrics, page, access);
    try {
      return new AdminHttpServer(PageServer.start(address, tls, routes, requestTimeout));
    } catch (IOException e) {
      throw new IOException(
          "cannot listen for HTTP on %s: %s (set http.listen to another address or port)"
              .formatted(address, e.getMessage()),
          e);
    }
  }

  /** Returns the bound address, with the actual port if 0 was configured. */
  public InetSocketAddress address() {
    return server.address();
  }

  @Override
  public void close() {
    server.close();
  }
}
