package bindery.apiclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import bindery.FreePorts;
import bindery.apiclient.ApiException.Kind;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests API calls when the JVM is configured with a proxy that refuses every request. */
final class ClientProxyTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final String PROXY_HOST_PROPERTY = "https.proxyHost";
  private static final String PROXY_PORT_PROPERTY = "https.proxyPort";
  private static final String NON_PROXY_HOSTS_PROPERTY = "http.nonProxyHosts";

  private final Queue<String> proxyRequests = new ConcurrentLinkedQueue<>();
  private ServerSocket proxy;

  @BeforeEach
  void startProxy() throws IOException {
    proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread serving = new Thread(this::refuseAll, "proxy");
    serving.setDaemon(true);
    serving.start();
    System.setProperty(PROXY_HOST_PROPERTY, "127.0.0.1");
    System.setProperty(PROXY_PORT_PROPERTY, String.valueOf(proxy.getLocalPort()));
  }

  @AfterEach
  void stopProxy() throws IOException {
    List.of(PROXY_HOST_PROPERTY, PROXY_PORT_PROPERTY, NON_PROXY_HOSTS_PROPERTY)
        .forEach(System::clearProperty);
    proxy.close();
  }

  private void refuseAll() {
    while (!proxy.isClosed()) {
      try (Socket client = proxy.accept();
          BufferedReader request =
              new BufferedReader(
                  new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))) {
        List<String> head = request.lines().takeWhile(line -> !line.isEmpty()).toList();
        proxyRequests.addAll(head.stream().limit(1).toList());
        client
            .getOutputStream()
            .write("HTTP/1.1 403 Forbidden\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      } catch (IOException | UncheckedIOException e) {
        // continue with the next connection, unless closed
      }
    }
  }

  private static ApiException status(ServerList servers) {
    try (servers) {
      return catchThrowableOfType(
          ApiException.class, () -> new AdminClient(servers, DEADLINE).status());
    }
  }

  @Test
  void call_blockedByProxy_namesProxyAndBypass() {
    ApiException failure = status(new ServerList(List.of(new HostPort("node.invalid", 5470))));

    assertThat(proxyRequests)
        .isNotEmpty()
        .allMatch(line -> line.startsWith("CONNECT node.invalid:5470"));
    assertThat(failure.kind()).isEqualTo(Kind.UNREACHABLE);
    assertThat(failure)
        .hasMessageContaining("403")
        .hasMessageContaining("configured to use the proxy 127.0.0.1:" + proxy.getLocalPort())
        .hasMessageContaining("BINDERY_JAVA_OPTS=-Dhttp.nonProxyHosts=node.invalid");

    System.setProperty(NON_PROXY_HOSTS_PROPERTY, "node.invalid");
    assertThat(ProxyHint.of(new HostPort("node.invalid", 5470))).isEmpty();
  }

  @Test
  void feeder_blockedByProxy_namesProxy() {
    try (ServerList servers = new ServerList(List.of(new HostPort("node.invalid", 5470)))) {
      ApiException failure =
          catchThrowableOfType(
              ApiException.class,
              () ->
                  FeedStream.open(
                          servers,
                          new FeederId("kea1", "f1", 1),
                          FeedOptions.DEFAULT.withGiveUpAfter(Duration.ofSeconds(1)),
                          acked -> {})
                      .close());
      assertThat(failure)
          .hasMessageContaining("configured to use the proxy 127.0.0.1:" + proxy.getLocalPort());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "localhost", "::1"})
  void call_toLoopback_bypassesProxy(String host) throws IOException {
    ApiException failure = status(new ServerList(List.of(new HostPort(host, FreePorts.next()))));

    assertThat(failure.getMessage()).contains("no connection").doesNotContain("proxy");
    assertThat(proxyRequests).isEmpty();
  }

  @Test
  void call_toLoopbackWithoutProxyExceptions_namesTheProxy() throws IOException {
    System.setProperty(NON_PROXY_HOSTS_PROPERTY, "");
    HostPort local = new HostPort("127.0.0.1", FreePorts.next());

    assertThat(status(new ServerList(List.of(local))).getMessage())
        .contains("configured to use the proxy");
  }
}
