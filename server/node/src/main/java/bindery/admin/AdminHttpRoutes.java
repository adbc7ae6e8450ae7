package bindery.admin;

import bindery.http.PageProvider;
import bindery.http.PageResponse;
import bindery.metric.PrometheusTextFormatter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Maps the paths of the admin HTTP server to their responses. May block on the store. Thread-safe.
 */
final class AdminHttpRoutes implements PageProvider {
  private final Readiness readiness;
  private final PrometheusRegistry metrics;
  private final StatusPage statusPage;

  AdminHttpRoutes(Readiness readiness, PrometheusRegistry metrics, StatusPage statusPage) {
    this.statusPage = statusPage;
    this.readiness = readiness;
    this.metrics = metrics;
  }

  @Override
  public PageResponse page(String path, String query) throws IOException {
    return switch (path) {
      case "/" -> file("index.html", "text/html");
      case "/status.css" -> file("status.css", "text/css");
      case "/status.js" -> file("status.js", "text/javascript");
      case "/status.json" ->
          statusPage
              .json()
              .map(json -> new PageResponse(PageResponse.OK, "application/json", json))
              .orElseGet(
                  () -> PageResponse.text(PageResponse.UNAVAILABLE, "the node is starting\n"));
      case "/readyz" -> ready(List.of(query.split("&", -1)).contains("verbose"));
      case "/metrics" ->
          new PageResponse(
              PageResponse.OK,
              PrometheusTextFormatter.CONTENT_TYPE,
              PrometheusTextFormatter.format(metrics.scrape()));
      default -> PageResponse.NOT_FOUND;
    };
  }

  private static PageResponse file(String name, String type) throws IOException {
    return new PageResponse(PageResponse.OK, type + "; charset=utf-8", StatusPage.file(name));
  }

  // Prints the verdict and each check that is not OK; verbose prints all checks, then the verdict.
  private PageResponse ready(boolean isVerbose) {
    List<HealthCheck> checks = readiness.checks();
    boolean isReady =
        checks.stream().noneMatch(check -> check.verdict() == HealthCheck.Verdict.FAILED);
    int status = isReady ? PageResponse.OK : PageResponse.UNAVAILABLE;
    String verdict = isReady ? "ready\n" : "not ready\n";
    if (isVerbose) {
      return PageResponse.text(status, lines(checks) + verdict);
    }
    return PageResponse.text(
        status, verdict + lines(checks.stream().filter(check -> !check.isOk()).toList()));
  }

  private static String lines(List<HealthCheck> checks) {
    return checks.stream().map(check -> check.toLine() + "\n").collect(Collectors.joining());
  }
}
