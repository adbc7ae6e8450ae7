package bindery.deploy.testbed.cluster;

import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Polls the {@code /readyz} endpoint of a node on loopback. Thread-safe. */
public final class ReadinessPoller {
  /** The time that a node may take to start, even on a busy machine. */
  public static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private ReadinessPoller() {}

  /** Waits until the node with this HTTP port reports ready. */
  public static void awaitReady(int port) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/readyz")).build();
    await()
        .atMost(READY_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptions() // not listening yet
        .until(
            () -> HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
  }
}
