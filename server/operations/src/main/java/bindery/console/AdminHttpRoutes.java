package bindery.console;

import bindery.admin.health.HealthCheck;
import bindery.admin.health.Readiness;
import bindery.http.Page;
import bindery.http.PageProvider;
import bindery.http.PageRequest;
import bindery.http.PageResponse;
import bindery.http.StreamedPage;
import bindery.metric.PrometheusTextFormatter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps the admin HTTP server's paths to responses. May block on the store. Thread-safe. */
final class AdminHttpRoutes implements PageProvider {
  private static final PageResponse STOPPING =
      PageResponse.text(PageResponse.UNAVAILABLE, "the node is stopping\n");

  private final Readiness readiness;
  private final PrometheusRegistry metrics;
  private final StatusPage statusPage;
  private final ConsoleAccess access;

  AdminHttpRoutes(
      Readiness readiness,
      PrometheusRegistry metrics,
      StatusPage statusPage,
      ConsoleAccess access) {
    this.readiness = readiness;
    this.metrics = metrics;
    this.statusPage = statusPage;
    this.access = access;
  }

  @Override
  public Page page(PageRequest request) throws IOException {
    try {
      Page page = route(request);
      return page instanceof StreamedPage streamed ? withStopResponse(streamed) : page;
    } catch (RuntimeException e) {
      return stoppingOrThrow(e);
    }
  }

  private Page route(PageRequest request) throws IOException {
    if (request.path().startsWith(LookupRoutes.PREFIX)) {
      return statusPage.lookup(request, access);
    }
    if (request.path().startsWith(HttpApiRoutes.PREFIX)) {
      return statusPage.api(request, access);
    }
    return switch (request.path()) {
      case "/status.json" -> statusPage.status(request, access);
      case "/readyz" -> ready(request);
      case "/queryz" ->
          readiness
              .queryObstacle(request.query().equals("quorum"))
              .map(reason -> access.checkIfHiding(request, Stream.of(reason)).filter(reason))
              .map(
                  reason ->
                      PageResponse.text(
                          PageResponse.UNAVAILABLE, "cannot answer: " + reason + "\n"))
              .orElse(PageResponse.text(PageResponse.OK, "can answer\n"));
      case "/metrics" ->
          new PageResponse(
              PageResponse.OK,
              PrometheusTextFormatter.CONTENT_TYPE,
              PrometheusTextFormatter.format(metrics.scrape()));
      default -> ConsoleFiles.get(request.path());
    };
  }

  // Prints the verdict and each check that is not OK; verbose prints all checks, then the verdict.
  private PageResponse ready(PageRequest request) {
    boolean isVerbose = List.of(request.query().split("&", -1)).contains("verbose");
    List<HealthCheck> checks = readiness.checks();
    boolean isReady =
        checks.stream().noneMatch(check -> check.verdict() == HealthCheck.Verdict.FAILED);
    List<HealthCheck> shown = checks.stream().filter(check -> isVerbose || !check.isOk()).toList();
    AccessDecision reader = access.checkIfHiding(request, shown.stream().map(HealthCheck::text));
    String lines =
        shown.stream()
            .map(check -> check.filtered(reader::filter).toLine() + "\n")
            .collect(Collectors.joining());
    String verdict = isReady ? "ready\n" : "not ready\n";
    return PageResponse.text(
        isReady ? PageResponse.OK : PageResponse.UNAVAILABLE,
        isVerbose ? lines + verdict : verdict + lines);
  }

  StreamedPage withStopResponse(StreamedPage page) {
    return new StreamedPage(
        page.type(),
        output -> {
          try {
            page.body().writeTo(output);
          } catch (RuntimeException e) {
            output.fail(stoppingOrThrow(e));
          }
        });
  }

  // HTTP stops last, so a request can find the store closed. That is no bug to report.
  private PageResponse stoppingOrThrow(RuntimeException failure) {
    if (!readiness.isStopping()) {
      throw failure;
    }
    return STOPPING;
  }
}
