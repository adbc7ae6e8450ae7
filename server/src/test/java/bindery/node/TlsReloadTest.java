package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.cli.cert.TestCertificates;
import bindery.model.HostPort;
import bindery.tls.CertificateNameVerifier;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.tls.ValidityPolicy;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests that handshakes and reloads of the TLS files cannot deadlock. A handshake holds the lock of
 * its SSLEngine, and the check for a revoked certificate needs the lock of every engine.
 */
@Tag("slow")
final class TlsReloadTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  // Longer than the interval at which a client's handshakes check the files.
  private static final Duration PAST_CHECK_INTERVAL = Duration.ofMillis(1_500);

  @TempDir private static Path directory = Path.of("");
  private static TestCertificates edge;
  private static SingleNodeCluster node;
  private static Map<String, String> addresses;

  @BeforeAll
  static void start() throws Exception {
    edge = new TestCertificates(directory.resolve("ca"), "edge");
    TlsFiles files = edge.node("n1", "127.0.0.1");
    String leasequery = FreePorts.nextAddress();
    node =
        SingleNodeCluster.start(
            directory,
            Map.of(
                "node",
                "n1",
                "cluster",
                "edge",
                "tls.ca",
                files.ca().toString(),
                "tls.cert",
                files.certificate().toString(),
                "tls.key",
                files.key().toString(),
                "leasequery.tls-listen",
                leasequery));
    addresses =
        Map.of("api", node.apiAddress(), "raft", node.raftAddress(), "leasequery", leasequery);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** Runs an action inside each matching log statement, on the thread that logs it. */
  private static final class LogHook extends UnsynchronizedAppenderBase<ILoggingEvent>
      implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("bindery.tls");
    private final String text;
    private final Consumer<ILoggingEvent> action;

    LogHook(String text, Consumer<ILoggingEvent> action) {
      this.text = text;
      this.action = action;
    }

    void attach() {
      start();
      logger.setLevel(Level.INFO);
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
      if (event.getFormattedMessage().contains(text)) {
        action.accept(event);
      }
    }

    @Override
    public void close() {
      logger.detachAppender(this);
      logger.setLevel(null);
    }
  }

  // Opened like a node's files, so that the client does not reload them during a test.
  private static ReloadingTls clientOf(String port, String name) throws IOException {
    return ReloadingTls.openForNode(
        port.equals("raft") ? edge.node(name, "127.0.0.1") : edge.client(name, Role.RELAY),
        CertificateNameVerifier.ANY,
        ValidityPolicy.REJECT);
  }

  // With TLS 1.2, the client's handshake ends only after the node has accepted its certificate.
  private static SSLSocket connect(String port, ReloadingTls client) throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.2");
    context.init(
        new KeyManager[] {client.keyManager()},
        new TrustManager[] {client.trustManager(CertificateNameVerifier.ANY, (peer, reason) -> {})},
        null);
    HostPort address = HostPort.parse(String.valueOf(addresses.get(port)));
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(address.host(), address.port());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.startHandshake();
    return socket;
  }

  @ParameterizedTest
  @ValueSource(strings = {"api", "leasequery", "raft"})
  void handshake_duringASlowReload_completes(String port) throws Exception {
    ReloadingTls client = clientOf(port, "patient-" + port);
    CountDownLatch isReloading = new CountDownLatch(1);
    CountDownLatch mayFinish = new CountDownLatch(1);
    Consumer<ILoggingEvent> delayReload =
        event -> {
          if (event.getThreadName().startsWith("tls-watch")) {
            isReloading.countDown();
            Uninterruptibles.awaitUninterruptibly(mayFinish);
          }
        };
    try (LogHook hook = new LogHook("event=tls_revocations_reloaded", delayReload)) {
      hook.attach();
      edge.revoke();
      assertThat(isReloading.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

      await()
          .during(PAST_CHECK_INTERVAL)
          .atMost(TIMEOUT)
          .untilAsserted(() -> connect(port, client).close());
    } finally {
      mayFinish.countDown();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"api", "leasequery", "raft"})
  void revokedConnection_isClosedByItsEventLoop(String port) throws Exception {
    String name = "revoked-" + port;
    CompletableFuture<Thread> closer = new CompletableFuture<>();
    try (SSLSocket socket = connect(port, clientOf(port, name));
        LogHook hook =
            new LogHook("CN=" + name, event -> closer.complete(Thread.currentThread()))) {
      hook.attach();
      edge.revoke(name);

      // The class of Netty's threads, also in the copy that Ratis has relocated.
      assertThat(closer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getClass().getSimpleName())
          .isEqualTo("FastThreadLocalThread");
      var unused = socket.getInputStream().readAllBytes(); // ends when the node closes it
    }
  }

  // Two handshakes that each found a new CRL would each check the other's connection.
  @Test
  void handshake_afterTheFilesChanged_reloadsOnlyInAClient() throws Exception {
    TestCertificates ca = new TestCertificates(directory.resolve("unpolled"), "edge");
    TlsFiles files = ca.node("n2", "127.0.0.1");
    ReloadingTls ofNode =
        ReloadingTls.openForNode(files, CertificateNameVerifier.ANY, ValidityPolicy.REJECT);
    ReloadingTls ofClient = ReloadingTls.open(files);
    ca.revoke();

    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              var unused = ofClient.keyManager().getClientAliases("EC", null);
              return ofClient.crlReloadCount() > 0;
            });
    var unused = ofNode.keyManager().getServerAliases("EC", null);

    assertThat(ofNode.crlReloadCount()).isZero();
  }

  @Test
  void revocationListener_runsWithoutTheLockThatAClientsHandshakeNeeds() throws Exception {
    TestCertificates ca = new TestCertificates(directory.resolve("listening"), "edge");
    ReloadingTls tls = ReloadingTls.open(ca.client("alice", Role.OPERATOR));
    CompletableFuture<Boolean> holdsLock = new CompletableFuture<>();
    tls.addRevocationListener(() -> holdsLock.complete(Thread.holdsLock(tls)));

    ca.revoke();
    tls.reloadIfChanged();

    assertThat(holdsLock).isCompletedWithValue(false);
  }
}
