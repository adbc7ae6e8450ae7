package bindery.deploy.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;

/** Runs a real Alertmanager on loopback, without clustering. */
public final class AlertmanagerProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String address;
  private final RestartableProcess process;

  /** Starts Alertmanager without waiting for it. */
  public AlertmanagerProcess(Path directory, Path config) throws IOException {
    address = "127.0.0.1:" + (Ports.freeBase() + 1);
    process =
        new RestartableProcess(
            "alertmanager",
            List.of(
                "prometheus-alertmanager",
                "--config.file=" + config,
                "--storage.path=" + directory.resolve("alertmanager"),
                "--web.listen-address=" + address,
                "--cluster.listen-address="),
            Map.of(),
            directory.resolve("alertmanager.log"));
    process.start();
  }

  public String address() {
    return address;
  }

  /** Sends firing alerts with these labels, as Prometheus would. */
  public void fire(List<Map<String, String>> alerts) throws IOException {
    String body =
        MAPPER.writeValueAsString(alerts.stream().map(labels -> Map.of("labels", labels)).toList());
    eventually(
        () ->
            send(
                request("")
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body))));
  }

  /**
   * Waits until exactly these alerts of a cluster are not inhibited, each as "NAME to RECEIVER".
   */
  public void awaitUninhibited(String cluster, List<String> expected) {
    eventually(
        () -> {
          List<String> found = new ArrayList<>();
          for (JsonNode alert : MAPPER.readTree(send(request("?inhibited=false")))) {
            if (alert.at("/labels/cluster").asText().equals(cluster)) {
              found.add(
                  alert.at("/labels/alertname").asText()
                      + " to "
                      + alert.at("/receivers/0/name").asText());
            }
          }
          assertThat(found).as(cluster).containsExactlyInAnyOrderElementsOf(expected);
        });
  }

  private HttpRequest.Builder request(String query) {
    return HttpRequest.newBuilder(URI.create("http://" + address + "/api/v2/alerts" + query))
        .timeout(TIMEOUT);
  }

  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(IOException.class) // not listening yet
        .failFast(process::requireAlive)
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    process.close();
  }
}
