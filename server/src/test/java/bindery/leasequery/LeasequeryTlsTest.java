package bindery.leasequery;

import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.cli.cert.TestCertificates;
import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.tcp.LeasequeryTlsOptions;
import bindery.log.v1.Exchange;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bulk leasequery over TLS with the JDK's sockets. */
@Tag("slow")
final class LeasequeryTlsTest {
  private static final int CLIENTS = 700;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String LINK = "20010db8000a00000000000000001234";

  @TempDir private static Path files = Path.of("");
  private static TestCertificates edge;
  private static TestCertificates other;

  private final CapturedLog refusals = CapturedLog.ofTlsRejections();

  // The tests only read the store, so they share it. Each has its own server.
  @AutoClose private static QueryStoreFixture store;

  private ReloadingTls node;
  private LeasequeryFixture fixture;

  @BeforeAll
  static void createCertificates() throws Exception {
    edge = new TestCertificates(files.resolve("edge"), "edge");
    other = new TestCertificates(files.resolve("other"), "other");
  }

  @BeforeAll
  static void fillStore(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    List<Exchange.Builder> exchanges = new ArrayList<>();
    for (int i = 1; i <= CLIENTS; i++) {
      exchanges.add(
          exchange(i, "a")
              .addLeases(address("2001:db8:a::" + Integer.toHexString(i), 3_600, 7_200)));
    }
    store.feed(exchanges.toArray(new Exchange.Builder[0]));
  }

  @BeforeEach
  void start() throws Exception {
    edge.revoke();
    node = ReloadingTls.open(edge.node("n1", "127.0.0.1").withCrl(Optional.of(edge.crl())));
    fixture = new LeasequeryFixture(store);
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
    refusals.close();
    assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
  }

  private RawRequestor connect(@Nullable TlsFiles clientFiles, String... protocols)
      throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(edge.ca().toFile());
    if (clientFiles != null) {
      builder.keyManager(clientFiles.certificate().toFile(), clientFiles.key().toFile());
    }
    SSLContext context = ((JdkSslContext) builder.build()).context();
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
    if (protocols.length > 0) {
      socket.setEnabledProtocols(protocols);
    }
    socket.connect(fixture.tlsAddress());
    return new RawRequestor(socket);
  }

  private static String byLink(int transactionId) {
    return query(transactionId, 4, LINK, "");
  }

  private static void assertComplete(List<Message> all, int transactionId) {
    List<Message> answer =
        all.stream().filter(message -> message.transactionId() == transactionId).toList();
    assertThat(answer).hasSize(CLIENTS + 1);
    assertThat(
            answer.subList(0, CLIENTS).stream()
                .map(message -> message.clientOptions(1).get(0))
                .collect(Collectors.toSet()))
        .hasSize(CLIENTS);
  }

  @Test
  void connectionOverTheLimit_waitsForASlotOfThePlainListener() throws Exception {
    List<RawRequestor> holders = new ArrayList<>();
    for (int i = 0; i < fixture.maxConnections - 1; i++) { // the last slot is reserved for ::1
      holders.add(fixture.connect().send("ffff")); // a large message needs a slot while it is read
    }
    await().until(() -> fixture.stats().slotsUsed.get() == holders.size());
    try (RawRequestor waiting = connect(edge.client("edge-7", Role.VIEWER))) {
      waiting.send(byLink(1));
      await().until(() -> fixture.stats().connectionsWaiting.get() == 1);
      for (RawRequestor holder : holders) {
        holder.close();
      }

      assertComplete(waiting.readAnswer(), 1);
    }
  }

  @Test
  void queries_shareABarrier_onlyIfTheirRecordArrivedBeforeIt() throws Exception {
    try (RawRequestor requestor = connect(edge.client("edge-7", Role.VIEWER))) {
      int before = fixture.barrierCount();
      requestor.send(
          IntStream.range(0, 100)
              .mapToObj(id -> query(id, 4, "20010db8ffff" + "00".repeat(10), ""))
              .collect(Collectors.joining()));
      for (int i = 0; i < 100; i++) {
        assertThat(requestor.read().statusText()).contains("no configured link");
      }
      assertThat(fixture.barrierCount() - before).isOne();

      assertComplete(requestor.send(byLink(100)).readAnswer(), 100);
      assertThat(fixture.barrierCount() - before).isEqualTo(2);
    }
  }

  // One record has many more queries than run concurrently. They wait decrypted, and none is lost.
  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void queries_manyInOneRecord_areAllAnsweredAndHalfCloseWorks(String protocol) throws Exception {
    try (RawRequestor requestor = connect(edge.client("edge-7", Role.VIEWER), protocol)) {
      StringBuilder queries = new StringBuilder();
      for (int id = 1; id <= 12; id++) {
        queries.append(byLink(id));
      }
      requestor.send(queries.toString());
      if (protocol.equals("TLSv1.3")) {
        requestor.halfClose(); // TLS 1.2 has no half-close
      } else {
        requestor.send(query(13, 9, LINK, ""));
      }
      List<Message> all = new ArrayList<>();
      for (int done = 0; done < 12; ) {
        Message message = requestor.read();
        all.add(message);
        done += message.type() == RawRequestor.DONE ? 1 : 0;
      }
      for (int id = 1; id <= 12; id++) {
        assertComplete(all, id);
      }
      if (protocol.equals("TLSv1.3")) {
        assertThat(requestor.readAll()).isEmpty();
      }
    }
    assertThat(refusals.lines()).isEmpty();
  }

  @Test
  void query_oneBytePerRecord_isAnswered() throws Exception {
    try (RawRequestor requestor = connect(edge.node("n2", "127.0.0.1"))) {
      requestor.sendOctetByOctet(byLink(1) + byLink(2));
      List<Message> all = requestor.halfClose().readAll();
      assertComplete(all, 1);
      assertComplete(all, 2);
    }
  }

  // Otherwise a requestor that reads a long answer would be dropped as stalled.
  @Test
  void answer_overTls_reportsProgress() throws Exception {
    try (RawRequestor requestor = connect(edge.client("edge-7", Role.VIEWER))) {
      requestor.send(byLink(1));
      Message last = requestor.read();
      while (last.type() != RawRequestor.DONE) {
        last = requestor.read();
      }
      await().atMost(TIMEOUT).until(() -> fixture.stats().answers.size() == 0);

      assertThat(Arrays.stream(fixture.stats().firstByteTimes.counts()).sum()).isEqualTo(1);
    }
  }

  @Test
  void answers_readLate_areComplete() throws Exception {
    try (RawRequestor requestor = connect(edge.client("edge-7", Role.VIEWER))) {
      StringBuilder queries = new StringBuilder();
      for (int id = 1; id <= 100; id++) {
        queries.append(byLink(id));
      }
      requestor.send(queries.toString());
      await().atMost(TIMEOUT).until(() -> fixture.stats().answers.size() > 0);
      assertThat(fixture.stats().answers.size()).isLessThanOrEqualTo(fixture.maxQueries);
      List<Message> all = new ArrayList<>();
      for (int done = 0; done < 100; ) {
        Message message = requestor.read();
        all.add(message);
        done += message.type() == RawRequestor.DONE ? 1 : 0;
      }
      assertComplete(all, 100);
    }
  }

  private void assertRefused(@Nullable TlsFiles clientFiles, String... expectedTexts)
      throws IOException {
    assertThatThrownBy(
            () -> {
              try (RawRequestor requestor = connect(clientFiles)) {
                requestor.send(byLink(1)).read();
              }
            })
        .isInstanceOf(IOException.class);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(refusals.lines())
                    .anySatisfy(
                        line ->
                            assertThat(line)
                                .startsWith("WARN event=tls_refused port=leasequery from=127.0.0.1")
                                .contains(expectedTexts)));
  }

  @Test
  void feederCertificate_isRefused() throws Exception {
    assertRefused(
        edge.client("kea-1", Role.FEEDER, "kea1"),
        "feeder kea-1 of kea1 is not allowed to send leasequeries",
        "viewer");
  }

  @Test
  void relayCertificate_isAccepted() throws Exception {
    try (RawRequestor requestor = connect(edge.client("edge-8", Role.RELAY))) {
      assertComplete(requestor.send(byLink(1)).readAnswer(), 1);
    }
  }

  @Test
  void backupCertificate_isRefused() throws Exception {
    assertRefused(
        edge.client("nightly", Role.BACKUP), "backup nightly is not allowed to send leasequeries");
  }

  @Test
  void nonMemberNodeCertificate_isRefused() throws Exception {
    assertRefused(edge.node("n9", "127.0.0.1"), "node n9 is not a member of cluster edge");
  }

  @Test
  void revokedCertificate_isRefusedAndItsConnectionClosed() throws Exception {
    TlsFiles clientFiles = edge.client("edge-8", Role.VIEWER);
    try (RawRequestor requestor = connect(clientFiles)) {
      requestor.send(byLink(1));
      while (requestor.read().type() != RawRequestor.DONE) {
        assertThat(fixture.stats().connectionsOpen.get()).isEqualTo(1);
      }
      edge.revoke("edge-8");
      node.reloadIfChanged();
      await().atMost(TIMEOUT).until(() -> fixture.stats().connectionsOpen.get() == 0);
    }
    assertRefused(clientFiles, "CN=edge-8", "is revoked by its CA");
    try (RawRequestor requestor = connect(edge.client("edge-7", Role.VIEWER))) {
      assertComplete(requestor.send(byLink(1)).halfClose().readAll(), 1);
    }
  }

  @Test
  void certificateFromAnotherCa_isRefused() throws Exception {
    assertRefused(other.client("edge-7", Role.VIEWER), "is signed by", "authority of other");
  }

  @Test
  void expiredCertificate_isRefused() throws Exception {
    assertRefused(edge.expired("late"), "CN=late", "expired on");
  }

  @Test
  void notYetValidCertificate_isRefused() throws Exception {
    assertRefused(edge.notYetValid("early"), "CN=early", "is not valid before");
  }

  @Test
  void certificateWithoutAName_isRefused() throws Exception {
    assertRefused(edge.unnamed("plain"), "CN=plain", "grants no role in cluster edge");
  }

  @Test
  void withoutACertificate_isRefused() throws Exception {
    assertRefused(null, "presented no certificate");
  }

  @Test
  void withoutTls_isRefused() throws Exception {
    try (RawRequestor requestor = new RawRequestor(fixture.tlsAddress())) {
      requestor.send(byLink(1));
      assertThatThrownBy(
              () -> {
                while (requestor.socket().getInputStream().read() >= 0) {
                  assertThat(fixture.stats().connectionsOpen.get()).isNotNegative();
                }
                throw new IOException("closed");
              })
          .isInstanceOf(IOException.class);
    }
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(refusals.lines())
                    .anySatisfy(
                        line -> assertThat(line).contains("the client connected without TLS")));
  }

  @Test
  void unlistedRequestor_isClosedBeforeHandshake() throws Exception {
    fixture.server().setRequestors(List.of(RequestorRule.of("2001:db8::/32")));
    assertThatThrownBy(
            () -> {
              try (RawRequestor requestor = connect(edge.client("edge-7", Role.VIEWER))) {
                requestor.send(byLink(1)).read();
              }
            })
        .isInstanceOf(IOException.class);
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
    assertThat(refusals.lines()).isEmpty();
  }
}
