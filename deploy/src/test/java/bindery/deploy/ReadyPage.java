package bindery.deploy;

import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** The page {@code /readyz} of nodes on loopback. Any thread. */
final class ReadyPage {
  /** How long a node may take to start, however busy the machine is. */
  static final Duration READY_MAX = Duration.ofMinutes(2);

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private ReadyPage() {}

  /** Waits until the node with that port of HTTP says that it is ready. */
  static void awaitReady(int port) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/readyz")).build();
    await()
        .atMost(READY_MAX)
        .pollDelay(Duration.ZERO)
        .ignoreExceptions() // not listening yet
        .until(
            () -> HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
  }
}
