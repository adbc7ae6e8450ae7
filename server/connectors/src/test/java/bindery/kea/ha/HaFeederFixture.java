package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.kea.FakeCluster;
import bindery.kea.check.FeederTlsFiles;
import bindery.kea.ha.options.BasicAuthCredentials;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.options.TrackingLimits;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs an HA feeder against a fake cluster and sends it requests as Kea would. */
public final class HaFeederFixture implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A reconciliation interval longer than any test. */
  static final Duration LONG_INTERVAL = Duration.ofHours(1);

  private static final TrackingLimits FREQUENT_POLLS =
      new TrackingLimits(
          TrackingLimits.DEFAULT.conflicts(),
          TrackingLimits.DEFAULT.queued(),
          Duration.ofSeconds(1));
  // Even a few leases then need several pages.
  private static final int SMALL_PAGE_LEASES = 2;
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final Path directory;
  private final FakeCluster cluster = new FakeCluster();
  private final ServerList servers = new ServerList(List.of(cluster.address()));
  private final ServerList adminServers = new ServerList(List.of(cluster.address()));
  private @Nullable RunningHaFeeder started;

  public HaFeederFixture(Path directory) throws IOException {
    this.directory = directory;
  }

  public FakeCluster cluster() {
    return cluster;
  }

  /** Completes when the feeder is permanently refused. */
  CompletableFuture<ApiException> fatalError() {
    return feeder().fatalError().thenApply(ApiException.class::cast);
  }

  RunningHaFeeder feeder() {
    return Objects.requireNonNull(started);
  }

  /** Starts a feeder for those servers, replacing the previous one. */
  void connect(
      List<URI> keaUrls, Duration reconcileEvery, Optional<BasicAuthCredentials> credentials)
      throws IOException {
    connect(options(directory, keaUrls, reconcileEvery, credentials), FREQUENT_POLLS);
  }

  void connect(URI keaUrl, HaSecurity security) throws IOException {
    connect(
        options(
            directory,
            List.of(keaUrl),
            LONG_INTERVAL,
            security,
            CommitWait.AUTO,
            SMALL_PAGE_LEASES),
        FREQUENT_POLLS);
  }

  void connect(URI keaUrl, CommitWait commitWait, TrackingLimits limits, int pageLeases)
      throws IOException {
    connect(
        options(
            directory, List.of(keaUrl), LONG_INTERVAL, HaSecurity.INSECURE, commitWait, pageLeases),
        limits);
  }

  private void connect(HaOptions options, TrackingLimits limits) throws IOException {
    disconnect();
    started =
        new RunningHaFeeder(
            new KeaHaFeeder(
                options,
                limits,
                new HttpTransport(options),
                FeederEnvironment.system(),
                servers,
                adminServers));
  }

  static HaOptions options(
      Path directory,
      List<URI> keaUrls,
      Duration reconcileEvery,
      Optional<BasicAuthCredentials> credentials) {
    return options(
        directory,
        keaUrls,
        reconcileEvery,
        new HaSecurity(null, credentials, null, Optional.empty(), FeederTlsFiles.NONE),
        CommitWait.AUTO,
        SMALL_PAGE_LEASES);
  }

  private static HaOptions options(
      Path directory,
      List<URI> keaUrls,
      Duration reconcileEvery,
      HaSecurity security,
      CommitWait commitWait,
      int pageLeases) {
    return new HaOptions(
        "kea1",
        "kea-ha",
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        security,
        keaUrls,
        commitWait,
        Duration.ofMillis(300),
        reconcileEvery,
        pageLeases,
        directory,
        Optional.empty(),
        Optional.empty(),
        Set.of());
  }

  /** Starts a feeder, without waiting for its first reconciliation. */
  public void startFeeder(List<URI> keaUrls) throws IOException {
    connect(keaUrls, LONG_INTERVAL, Optional.empty());
  }

  /** Starts a feeder and waits for its first reconciliation. */
  public void connectAndReconcile(List<URI> keaUrls) throws IOException {
    startFeeder(keaUrls);
    awaitNoGap();
  }

  void disconnect() {
    if (started != null) {
      started.close();
      started = null;
    }
  }

  void awaitNoGap() {
    await().atMost(TIMEOUT).until(() -> !hasGap() && !directory.resolve("gap").toFile().exists());
  }

  // The gap file lags slightly behind the metric.
  private boolean hasGap() {
    return metric("bindery_kea_gap_seconds") > 0;
  }

  /** Returns the sum of a gauge or counter; a counter's name has no {@code _total}. */
  double metric(String name) {
    return feeder().metrics().stream()
        .filter(metric -> metric.getMetadata().getName().equals(name))
        .flatMap(metric -> metric.getDataPoints().stream())
        .mapToDouble(
            point ->
                point instanceof GaugeSnapshot.GaugeDataPointSnapshot gauge
                    ? gauge.getValue()
                    : ((CounterSnapshot.CounterDataPointSnapshot) point).getValue())
        .sum();
  }

  /** Returns the lease counter for an outcome. */
  double leaseCount(String outcome) {
    return feeder().metrics().stream()
        .filter(metric -> metric.getMetadata().getName().equals("bindery_kea_leases"))
        .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
        .filter(leases -> outcome.equals(leases.getLabels().get("outcome")))
        .mapToDouble(CounterSnapshot.CounterDataPointSnapshot::getValue)
        .sum();
  }

  public Socket socket() throws IOException {
    InetSocketAddress address = feeder().address();
    return new Socket(address.getAddress(), address.getPort());
  }

  /** Sends a request with extra headers on a new connection and returns the response. */
  String post(String headers, String body) throws IOException {
    try (Socket socket = socket()) {
      return exchange(socket, headers, body);
    }
  }

  /** Sends one transaction on a new connection. */
  void sendUpdate(List<ObjectNode> deleted, List<ObjectNode> updated) throws IOException {
    assertThat(body(post("", bulkApply(deleted, updated))).path("result").asInt()).isZero();
  }

  public static String exchange(Socket socket, String headers, String body) throws IOException {
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    String request =
        "POST / HTTP/1.1\r\nHost: ::1\r\n"
            + headers
            + "Content-Length: "
            + bytes.length
            + "\r\nContent-Type: application/json\r\n\r\n"
            + body;
    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    InputStream in = socket.getInputStream();
    StringBuilder response = new StringBuilder();
    while (response.indexOf("\r\n\r\n") < 0) {
      response.append((char) in.read());
    }
    String length = response.toString().replaceAll("(?is).*content-length: (\\d+).*", "$1");
    return response + new String(in.readNBytes(Integer.parseInt(length)), StandardCharsets.UTF_8);
  }

  /** Returns the single element of a response. */
  static JsonNode body(String response) throws IOException {
    JsonNode list = MAPPER.readTree(response.substring(response.indexOf("\r\n\r\n") + 4));
    assertThat(list.isArray()).isTrue();
    return list.get(0);
  }

  /** Builds the {@code lease6-bulk-apply} request for one transaction. */
  public static String bulkApply(List<ObjectNode> deleted, List<ObjectNode> updated) {
    ObjectNode request = MAPPER.createObjectNode().put("command", "lease6-bulk-apply");
    ObjectNode arguments = request.putObject("arguments");
    arguments
        .putArray("deleted-leases")
        .addAll(deleted.stream().map(HaFeederFixture::toPeerFormat).toList());
    arguments
        .putArray("leases")
        .addAll(updated.stream().map(HaFeederFixture::toPeerFormat).toList());
    request.putArray("service").add("dhcp6");
    return request.toString();
  }

  // Kea sends its peers the expiry time instead of the CLT.
  private static ObjectNode toPeerFormat(ObjectNode lease) {
    ObjectNode converted = lease.deepCopy();
    converted.put("expire", lease.get("cltt").asLong() + lease.get("valid-lft").asLong());
    converted.remove("cltt");
    return converted;
  }

  @Override
  public void close() {
    disconnect();
    servers.close();
    adminServers.close();
    cluster.close();
  }
}
