package bindery.leasequery;

import static bindery.leasequery.RawRequestor.frame;
import static bindery.leasequery.RawRequestor.option;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.cli.cert.TestCertificates;
import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.tcp.LeasequeryTlsOptions;
import bindery.leasequery.tcp.UnlistedProxyDetector;
import bindery.query.QueryStoreFixture;
import bindery.tls.CapturedLog;
import bindery.tls.CertificateAuthenticator;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests upgrading a plain connection with STARTTLS (RFC 7653 8.2, 9.1), and TLS behind a proxy,
 * using JDK sockets.
 */
@Tag("slow")
final class StartTlsTest {
  private static final int START_TLS = 23;
  private static final int TLS_REPLY = 7;
  private static final int READ_TIMEOUT_MILLIS = 20_000;
  private static final String ACTIVE = frame(22, 5, option(1, RawRequestor.REQUESTOR));

  @TempDir private static Path files = Path.of("");
  private static TestCertificates edge;

  private final ScriptedLocalUsers users = new ScriptedLocalUsers();
  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeAll
  static void createCertificates() throws Exception {
    edge = new TestCertificates(files.resolve("edge"), "edge");
  }

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    ReloadingTls node = ReloadingTls.open(edge.node("n1", "127.0.0.1"));
    fixture = new LeasequeryFixture(store);
    fixture.localUsers = users;
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.TLS, 10, true);
    fixture.tls =
        Optional.of(
            new LeasequeryTlsOptions(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new CertificateAuthenticator(node, "edge", name -> name.matches("n[1-3]"))));
    fixture.start();
  }

  @AfterEach
  void close() {
    fixture.close();
    store.close();
  }

  private Socket connect() throws IOException {
    Socket plain = new Socket();
    plain.setSoTimeout(READ_TIMEOUT_MILLIS);
    plain.connect(fixture.address());
    return plain;
  }

  private static RawRequestor upgrade(Socket plain, @Nullable TlsFiles clientFiles)
      throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(edge.ca().toFile());
    if (clientFiles != null) {
      builder.keyManager(clientFiles.certificate().toFile(), clientFiles.key().toFile());
    }
    SSLSocket socket =
        (SSLSocket)
            ((JdkSslContext) builder.build())
                .context()
                .getSocketFactory()
                .createSocket(plain, "127.0.0.1", plain.getPort(), true);
    socket.startHandshake();
    return new RawRequestor(socket);
  }

  @Test
  void startTls_thenAnActiveQuery_isAnsweredUnderTls() throws Exception {
    Socket plain = connect();
    Message agreed = new RawRequestor(plain).send(frame(START_TLS, 4, "")).read();
    assertThat(agreed.type()).isEqualTo(TLS_REPLY);
    assertThat(agreed.transactionId()).isEqualTo(4);
    assertThat(agreed.has(13)).isFalse();

    try (RawRequestor requestor = upgrade(plain, edge.client("relay", Role.VIEWER))) {
      Message reply = requestor.send(ACTIVE).read();

      assertThat(reply.type()).isEqualTo(RawRequestor.REPLY);
      assertThat(reply.status()).isZero();
      assertThat(users.checks).as("checks of the local user").hasValue(0);
    }
  }

  @Test
  void startTls_behindAProxy_isAnsweredUnderTls() throws Exception {
    fixture.server().setProxies(List.of("127.0.0.1"));
    fixture.server().setRequestors(List.of(RequestorRule.of(ProxyHeaders.RELAY)));
    Socket plain = connect();
    Message agreed =
        new RawRequestor(plain).send(ProxyHeaders.OF_RELAY + frame(START_TLS, 4, "")).read();
    assertThat(agreed.type()).isEqualTo(TLS_REPLY);

    try (RawRequestor requestor = upgrade(plain, edge.client("relay", Role.VIEWER))) {
      assertThat(requestor.send(ACTIVE).read().status()).isZero();
    }
  }

  @Test
  void tlsPort_behindAProxy_readsTheHeaderBeforeTheHandshake() throws Exception {
    fixture.server().setProxies(List.of("127.0.0.1"));
    fixture.server().setRequestors(List.of(RequestorRule.of(ProxyHeaders.RELAY)));
    Socket plain = new RawRequestor(fixture.tlsAddress()).send(ProxyHeaders.OF_RELAY).socket();

    try (RawRequestor requestor = upgrade(plain, edge.client("relay", Role.VIEWER))) {
      assertThat(requestor.send(ACTIVE).read().status()).isZero();
    }
  }

  @Test
  void tlsPort_headerFromAnUnlistedProxy_isNamedInTheLog() throws Exception {
    try (CapturedLog log = new CapturedLog(UnlistedProxyDetector.class);
        RawRequestor proxy = new RawRequestor(fixture.tlsAddress())) {
      proxy.send(ProxyHeaders.OF_RELAY);

      await().until(() -> !log.lines().isEmpty());
      assertThat(log.lines().get(0)).contains("event=proxy_not_listed");
    }
  }

  @Test
  void startTls_withoutACertificate_closesConnection() throws IOException {
    Socket plain = connect();
    var unused = new RawRequestor(plain).send(frame(START_TLS, 4, "")).read();

    assertThatThrownBy(
            () -> {
              try (RawRequestor requestor = upgrade(plain, null)) {
                requestor.send(ACTIVE).read();
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void startTls_afterAnotherMessage_isRefused() throws IOException {
    try (RawRequestor requestor = new RawRequestor(connect())) {
      requestor.send(RawRequestor.query(1, 4, "20010db8000a00000000000000000000", "")).readAnswer();

      assertThat(requestor.send(frame(START_TLS, 4, "")).read().status()).isEqualTo(15);
    }
  }

  @Test
  void activeQuery_withoutTls_isNotSupported() throws IOException {
    try (RawRequestor requestor = new RawRequestor(connect())) {
      assertThat(requestor.send(ACTIVE).readAll())
          .singleElement()
          .satisfies(reply -> assertThat(reply.status()).isEqualTo(14));
    }
  }
}
