package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.admin.health.FakeReadiness;
import bindery.admin.health.HealthCheck;
import bindery.admin.health.HealthCheck.CheckType;
import bindery.base.LocalUsers;
import bindery.http.PageServer;
import bindery.http.StreamedPage;
import io.netty.util.NetUtil;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the health, metrics and status endpoints over real sockets. */
final class AdminHttpServerTest {
  private static final int SOCKET_TIMEOUT_MILLIS = 30_000;
  private static final ConsoleAccess ACCESS = new ConsoleAccess(Optional.empty(), LocalUsers.ALL);

  private final FakeReadiness readiness = new FakeReadiness();
  private final PrometheusRegistry metrics = new PrometheusRegistry();
  private AdminHttpServer server;

  @BeforeEach
  void start() throws IOException {
    Gauge.builder().name("bindery_test").help("A test.").register(metrics).set(7);
    server = start(Duration.ofMillis(500));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private AdminHttpServer start(Duration requestTimeout) throws IOException {
    return AdminHttpServer.start(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        readiness,
        metrics,
        new StatusPage(),
        ACCESS,
        requestTimeout);
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    socket.connect(server.address());
    socket.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
    return socket;
  }

  /** Sends a raw request and returns everything received until the server closes the connection. */
  private String send(String request) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String get(String path) throws IOException {
    return send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
  }

  @Test
  void metrics_storeIsClosed_isAnInternalErrorUnlessTheNodeStops() throws IOException {
    GaugeWithCallback.builder()
        .name("bindery_stored")
        .callback(
            unused -> {
              throw new IllegalStateException("the store is closed");
            })
        .register(metrics);
    assertThat(get("/metrics")).startsWith("HTTP/1.1 500");

    readiness.isStopping = true;

    assertThat(get("/metrics")).startsWith("HTTP/1.1 503").endsWith("the node is stopping\n");
  }

  @Test
  void streamedPage_storeIsClosed_isAnInternalErrorUnlessTheNodeStops() throws IOException {
    StreamedPage failing =
        new StreamedPage(
            "application/json",
            unused -> {
              throw new IllegalStateException("the store is closed");
            });
    StreamedPage page =
        new AdminHttpRoutes(readiness, metrics, new StatusPage(), ACCESS).withStopResponse(failing);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (PageServer pages =
        PageServer.start(any, Optional.empty(), unused -> page, PageServer.REQUEST_TIMEOUT)) {
      assertThat(statusOf(pages.address())).isEqualTo(500);

      readiness.isStopping = true;

      assertThat(statusOf(pages.address())).isEqualTo(503);
    }
  }

  private static int statusOf(InetSocketAddress address) throws IOException {
    URI uri = URI.create("http://" + NetUtil.toSocketAddressString(address) + "/");
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setReadTimeout(SOCKET_TIMEOUT_MILLIS);
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  @Test
  void metrics_whileTheNodeStops_areServedAsLongAsTheyCanBeRead() throws IOException {
    readiness.isStopping = true;

    assertThat(get("/metrics")).startsWith("HTTP/1.1 200").contains("bindery_test 7");
  }

  @Test
  void readyz_withAWarning_isReadyAndListsIt() throws IOException {
    readiness.advisoryChecks.add(HealthCheck.warning(CheckType.FEED, "kea is silent"));
    assertThat(get("/readyz"))
        .startsWith("HTTP/1.1 200")
        .endsWith("\r\n\r\nready\n[!]feed warning: kea is silent\n");
  }

  @Test
  void readyz_verbose_namesEveryCheck() throws IOException {
    readiness.advisoryChecks.add(HealthCheck.warning(CheckType.CLOCK, "2.5s ahead"));
    assertThat(get("/readyz?verbose"))
        .startsWith("HTTP/1.1 200")
        .endsWith(
            """
            \r\n\r
            [+]quorum ok: n1 leads
            [+]disk ok: 12.0 GiB free
            [!]clock warning: 2.5s ahead
            ready
            """);
    readiness.readinessChecks.add(HealthCheck.failed(CheckType.READ_BARRIER, "nobody answers"));
    assertThat(get("/readyz?x=1&verbose"))
        .startsWith("HTTP/1.1 503")
        .contains("[-]read-barrier failed: nobody answers\n")
        .endsWith("not ready\n");
  }

  @Test
  void readyz_throughAProxy_hidesLeasesInWarnings() throws IOException {
    readiness.advisoryChecks.add(HealthCheck.warning(CheckType.FEED, "such as 2001:db8::7/128"));

    assertThat(get("/readyz")).endsWith("feed warning: such as 2001:db8::7/128\n");
    assertThat(send("GET /readyz HTTP/1.1\r\nHost: localhost\r\nVia: 1.1 proxy\r\n\r\n"))
        .startsWith("HTTP/1.1 200")
        .endsWith("feed warning: such as [hidden]\n");
  }

  @ParameterizedTest
  @EnumSource(CheckType.class)
  void readyz_throughAProxy_hidesLeaseDataInEveryCheck(CheckType type) throws IOException {
    readiness.advisoryChecks.add(
        HealthCheck.warning(type, "corrupt row of 0003000102005e400001; restart node n1"));

    assertThat(send("GET /readyz HTTP/1.1\r\nHost: localhost\r\nVia: 1.1 proxy\r\n\r\n"))
        .endsWith(type.label() + " warning: corrupt row of [hidden]; restart node n1\n");
  }

  @Test
  void readyzAndQueryz_failedCheck_hideLeaseDataAndEscapeControlCharacters() throws IOException {
    readiness.readinessChecks.add(HealthCheck.failed(CheckType.START, "at fe80::1\nready \u009b"));

    for (String path : List.of("/readyz", "/queryz")) {
      assertThat(get(path)).endsWith(": at fe80::1\\nready \\u009b\n");
      assertThat(send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nVia: 1.1 proxy\r\n\r\n"))
          .endsWith(": at [hidden]\\nready [hidden]\n");
    }
  }

  @Test
  void staticFiles_areServedWithTheirType_andNoOtherResources() throws IOException {
    assertThat(get("/status.js")).contains("content-type: text/javascript");
    assertThat(get("/status.css")).contains("content-type: text/css");
    assertThat(get("/uplot.js")).contains("content-type: text/javascript", "uPlot.js");
    for (String path : List.of("/missing.js", "/ConsoleFiles.class", "/../console/status.js")) {
      assertThat(get(path)).as(path).startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void pages_areAnswered() throws IOException {
    assertThat(get("/livez")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nok\n");
    assertThat(get("/readyz")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nready\n");
    readiness.readinessChecks.add(HealthCheck.failed(CheckType.QUORUM, "no leader"));
    assertThat(get("/readyz"))
        .startsWith("HTTP/1.1 503")
        .endsWith("not ready\n[-]quorum failed: no leader\n");
    assertThat(get("/metrics")).startsWith("HTTP/1.1 200").contains("bindery_test 7.0");
    assertThat(get("/"))
        .startsWith("HTTP/1.1 200")
        .containsIgnoringCase("content-security-policy: default-src 'self'")
        .contains("<!doctype html>");
    assertThat(get("/status.json")).startsWith("HTTP/1.1 503").endsWith("the node is starting\n");
    assertThat(get("/livez/x")).startsWith("HTTP/1.1 404");
    assertThat(send("POST /livez HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n"))
        .startsWith("HTTP/1.1 405")
        .containsIgnoringCase("allow: GET, HEAD");
    assertThat(send("HEAD /livez HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .startsWith("HTTP/1.1 200")
        .endsWith("\r\n\r\n");
  }

  @Test
  void request_foreignHostHeader_isRefused() throws IOException {
    for (String path : List.of("/", "/status.json", "/readyz", "/metrics")) {
      assertThat(send("GET " + path + " HTTP/1.1\r\nHost: evil.example:5472\r\n\r\n"))
          .as(path)
          .startsWith("HTTP/1.1 421")
          .contains(
              "\r\n\r\nexpected a Host header with an IP address, localhost, this host's name");
    }
    assertThat(send("GET /livez HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
  }

  @Test
  void request_malformed_closesTheConnection() throws IOException {
    assertThat(send("\0\1\2\3\r\n\r\n")).startsWith("HTTP/1.1 400");
    assertThat(send("GET /" + "x".repeat(10_000) + " HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 4");
  }

  @Test
  void incompleteRequests_doNotBlockOtherClients() throws IOException {
    server.close();
    server = start(Duration.ofSeconds(60));
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        Socket socket = connect();
        socket.getOutputStream().write("GET /metrics HTT".getBytes(StandardCharsets.US_ASCII));
        sockets.add(socket);
      }
      assertThat(get("/livez")).startsWith("HTTP/1.1 200");
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void incompleteRequest_timesOut() throws IOException {
    assertThat(send("GET /metrics HTT")).isEmpty();
  }

  @Test
  void start_portInUse_namesAddressAndOption() {
    assertThatThrownBy(
            () ->
                AdminHttpServer.start(
                    server.address(), readiness, metrics, new StatusPage(), ACCESS))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("http.listen")
        .hasMessageContaining(String.valueOf(server.address().getPort()));
  }
}
