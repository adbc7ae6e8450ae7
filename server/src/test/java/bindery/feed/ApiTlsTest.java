package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiSecurity;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.apiclient.SourceClient;
import bindery.cli.cert.TestCertificates;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.tls.CapturedLog;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.v1.FeedGrpc;
import bindery.v1.Finding;
import bindery.v1.Link;
import bindery.v1.ListLinksRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests API authorization and the errors for invalid certificates, over real connections. */
final class ApiTlsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Link LINK = Link.newBuilder().setName("a").build();

  @TempDir private static Path directory = Path.of("");
  private static TestCertificates edge;
  private static TestCertificates other;

  private final FakeLog log = new FakeLog();
  private final CapturedLog refusals = CapturedLog.ofTlsRejections();
  private FeedServerFixture api;

  @BeforeAll
  static void createCas() throws Exception {
    edge = new TestCertificates(directory.resolve("edge"), "edge");
    other = new TestCertificates(directory.resolve("other"), "other");
  }

  @BeforeEach
  void start() throws Exception {
    api = FeedServerFixture.start(log, ReloadingTls.open(edge.node("n1", "127.0.0.1")));
  }

  @AfterEach
  void close() {
    api.close();
    refusals.close();
  }

  private interface Call {
    void run(ServerList servers) throws Exception;
  }

  private void withClient(HostPort address, @Nullable TlsFiles files, Call call) throws Exception {
    try (ServerList servers =
        new ServerList(
            List.of(address),
            files == null ? null : ApiSecurity.verifyingHostNames(ReloadingTls.open(files)))) {
      call.run(servers);
    }
  }

  private ApiException callExpectingError(@Nullable TlsFiles files) throws Exception {
    return callExpectingError(api.address(), files);
  }

  private static @Nullable ApiException tryDeleteLink(ServerList servers) {
    return catchThrowableOfType(
        ApiException.class,
        () -> new LinkClient(servers, TIMEOUT).delete("nowhere", OptionalLong.empty()));
  }

  private ApiException callExpectingError(HostPort address, @Nullable TlsFiles files)
      throws Exception {
    ApiException[] caught = new ApiException[1];
    withClient(address, files, servers -> caught[0] = tryDeleteLink(servers));
    return caught[0];
  }

  private void assertRefusalLogged(String... fragments) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(refusals.lines())
                    .anySatisfy(
                        line ->
                            assertThat(line)
                                .startsWith("WARN event=tls_refused port=api")
                                .contains(fragments)));
  }

  @Test
  void operator_mayDoEverything() throws Exception {
    withClient(
        api.address(),
        edge.client("alice", Role.OPERATOR),
        servers -> {
          assertThat(tryDeleteLink(servers)).isNull();
          feed(servers, "kea7");
        });
    assertThat(log.applied("kea7/f1")).hasSize(1);
    assertThat(refusals.lines()).isEmpty();
  }

  @Test
  void change_isLoggedWithTheCertificatesName() throws Exception {
    try (CapturedLog audit = CapturedLog.of("bindery.audit")) {
      withClient(
          api.address(),
          edge.client("alice", Role.OPERATOR),
          servers -> assertThat(tryDeleteLink(servers)).isNull());

      assertThat(audit.lines())
          .singleElement()
          .asString()
          .contains("who=\"operator alice\" call=DeleteLink");
    }
  }

  @Test
  void nonMemberNode_isRefusedWithTheReason() throws Exception {
    ApiException refused = callExpectingError(edge.node("n9", "127.0.0.1"));
    assertThat(refused.kind()).isEqualTo(ApiException.Kind.REFUSED);
    assertThat(refused)
        .hasMessageContaining("node n9 is not a member of cluster edge")
        .hasMessageContaining("expected the certificate of a member or an operator");
    assertRefusalLogged("node n9 is not a member");
  }

  private static FeedStream open(ServerList servers, String source) throws Exception {
    return FeedStream.open(
        servers,
        new FeederId(source, "f1", 1),
        FeedOptions.DEFAULT.withGiveUpAfter(TIMEOUT),
        acked -> {});
  }

  private static void feed(ServerList servers, String source) throws Exception {
    try (FeedStream stream = open(servers, source)) {
      stream.put(FeedItems.items(1, 1).get(0));
      stream.flush();
    }
  }

  @Test
  void feeder_mayFeedOnlyItsOwnSources() throws Exception {
    TlsFiles files = edge.client("kea-1", Role.FEEDER, "kea1", "kea2");
    withClient(
        api.address(),
        files,
        servers -> {
          feed(servers, "kea2");
          ApiException refused =
              catchThrowableOfType(ApiException.class, () -> feed(servers, "kea3"));
          assertThat(refused.kind()).isEqualTo(ApiException.Kind.REFUSED);
          assertThat(refused)
              .hasMessageContaining(
                  "feeder kea-1 of kea1, kea2 is not allowed to feed as source kea3");
        });
    assertThat(log.applied("kea2/f1")).hasSize(1);
    assertThat(log.applied("kea3/f1")).isEmpty();
    assertRefusalLogged("is not allowed to feed as source kea3", "from=127.0.0.1:");
  }

  @Test
  void findings_ofAnotherSourceOrMalformed_areRefused() throws Exception {
    withClient(
        api.address(),
        edge.client("kea-1", Role.FEEDER, "kea1"),
        servers -> {
          SourceClient client = new SourceClient(servers, Duration.ofSeconds(30));
          Finding twoLines = Finding.newBuilder().setName("check").setMessage("a\nb").build();
          assertThatThrownBy(() -> client.reportFindings("kea3", "f1", List.of()))
              .hasMessageContaining("not allowed to report findings of source kea3");
          assertThatThrownBy(() -> client.reportFindings("kea1", "f1", List.of(twoLines)))
              .hasMessageContaining("no control character");
          assertThatThrownBy(
                  () -> client.reportFindings("kea1", "f1", Collections.nCopies(100, twoLines)))
              .hasMessageContaining("too many findings");
        });
  }

  @Test
  void feeder_operatorCall_isDenied() throws Exception {
    ApiException refused = callExpectingError(edge.client("kea-1", Role.FEEDER, "kea1"));
    assertThat(refused.kind()).isEqualTo(ApiException.Kind.REFUSED);
    assertThat(refused)
        .hasMessageContaining(
            "feeder kea-1 of kea1 is not allowed to call DeleteLink (expected a certificate with the role operator)");
    assertRefusalLogged("is not allowed to call DeleteLink");
  }

  @Test
  void viewer_mayReadButNotWrite() throws Exception {
    withClient(
        api.address(),
        edge.client("wall", Role.VIEWER),
        servers -> {
          ApiException put =
              catchThrowableOfType(
                  ApiException.class,
                  () -> new LinkClient(servers, TIMEOUT).put(LINK, OptionalLong.empty()));
          assertThat(put.kind()).isEqualTo(ApiException.Kind.REFUSED);
          assertThat(put)
              .hasMessageContaining(
                  "viewer wall is not allowed to call PutLink (expected a certificate");
          // The call is authorized, and fails only because this server has no store.
          ApiException read =
              catchThrowableOfType(
                  ApiException.class, () -> new LinkClient(servers, TIMEOUT).list());
          assertThat(read).hasMessageContaining("no barrier here");
        });
    assertRefusalLogged("viewer wall is not allowed to call PutLink");
  }

  @Test
  void certificate_withoutPrincipal_isRefusedWithTheReason() throws Exception {
    ApiException unnamed = callExpectingError(edge.unnamed("plain"));
    assertThat(unnamed.kind()).isEqualTo(ApiException.Kind.REFUSED);
    assertThat(unnamed)
        .hasMessageContaining("CN=plain")
        .hasMessageContaining(
            "expected a subject alternative name such as bindery:edge/operator/NAME");
    assertRefusalLogged("grants no role in cluster edge");
  }

  @Test
  void clientFromAnotherCa_isRefused_andBothSidesReportIt() throws Exception {
    TlsFiles files = other.client("mallory", Role.OPERATOR);
    ApiException refused =
        callExpectingError(new TlsFiles(bundle(), files.certificate(), files.key()));
    assertThat(refused.kind()).isEqualTo(ApiException.Kind.UNREACHABLE);
    assertThat(refused)
        .hasMessageContaining("the node rejected the client certificate")
        .hasMessageContaining("CN=mallory")
        .hasMessageContaining("signed by")
        .hasMessageContaining("event=tls_refused");
    assertRefusalLogged(
        "CN=mallory", "is signed by", "authority of other", "which is not a trusted CA in");
  }

  // Both CAs, as during a CA rotation.
  private static Path bundle() throws Exception {
    return Files.writeString(
        directory.resolve("both.crt"), Files.readString(edge.ca()) + Files.readString(other.ca()));
  }

  @Test
  void nodeFromAnotherCa_isNotTrusted() throws Exception {
    TlsFiles files = other.client("alice", Role.OPERATOR);
    ApiException refused = callExpectingError(files);
    assertThat(refused.kind()).isEqualTo(ApiException.Kind.UNREACHABLE);
    assertThat(refused)
        .hasMessageContaining("CN=n1")
        .hasMessageContaining("which is not a trusted CA in " + files.ca());
    assertRefusalLogged("the client rejected this node's certificate");
  }

  @Test
  void nodeWithWrongHostName_isNotTrusted() throws Exception {
    ApiException refused =
        callExpectingError(
            new HostPort("localhost", api.address().port()), edge.client("alice", Role.OPERATOR));
    assertThat(refused.kind()).isEqualTo(ApiException.Kind.UNREACHABLE);
    assertThat(refused)
        .hasMessageContaining("CN=n1")
        .hasMessageContaining(
            "is valid for 127.0.0.1, not for the requested host localhost:" + api.address().port());
  }

  /** Makes a call with a client that does not validate its own certificate. */
  private void callRaw(@Nullable TlsFiles files) throws Exception {
    SslContextBuilder tls =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .trustManager(edge.ca().toFile());
    if (files != null) {
      tls.keyManager(files.certificate().toFile(), files.key().toFile());
    }
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", api.address().port())
            .sslContext(tls.build())
            .build();
    try {
      assertThat(
              catchThrowableOfType(
                  StatusRuntimeException.class,
                  () ->
                      FeedGrpc.newBlockingStub(channel)
                          .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                          .listLinks(ListLinksRequest.getDefaultInstance())))
          .isNotNull();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void expiredClient_isRefused() throws Exception {
    callRaw(edge.expired("late"));
    assertRefusalLogged("CN=late", "expired on", "bindery cert renew");
  }

  @Test
  void notYetValidClient_isRefused() throws Exception {
    callRaw(edge.notYetValid("early"));
    assertRefusalLogged("CN=early", "is not valid before", "clock");
  }

  @Test
  void clientWithoutCertificate_isRefused() throws Exception {
    callRaw(null);
    assertRefusalLogged("presented no certificate", "from=127.0.0.1:");
  }

  @Test
  void clientWithoutTls_isReportedByBothSides() throws Exception {
    ApiException refused = callExpectingError(null);
    assertThat(refused.kind()).isEqualTo(ApiException.Kind.UNREACHABLE);
    assertThat(refused)
        .hasMessageContaining(
            "closed the connection immediately (if the node uses TLS, specify --ca, --cert and --key)");
    assertRefusalLogged("the client connected without TLS");
  }

  @Test
  void clientWithTls_plaintextServer_reportsTheMismatch() throws Exception {
    try (FeedServerFixture plain = FeedServerFixture.start(log)) {
      ApiException refused =
          callExpectingError(plain.address(), edge.client("alice", Role.OPERATOR));
      assertThat(refused.kind()).isEqualTo(ApiException.Kind.UNREACHABLE);
      assertThat(refused).hasMessageContaining("does not use TLS");
    }
  }

  // A stream is authorized only once, so its connection must be closed.
  @Test
  @Tag("slow")
  void revokedClient_isRefused_alsoOnAConnectionThatIsOpen() throws Exception {
    TestCertificates ca = new TestCertificates(directory.resolve("revoking"), "edge");
    ca.revoke();
    ReloadingTls node =
        ReloadingTls.open(ca.node("n1", "127.0.0.1").withCrl(Optional.of(ca.crl())));
    TlsFiles files = ca.client("kea-1", Role.FEEDER, "kea1");
    TlsFiles alice = ca.client("alice", Role.OPERATOR);
    try (FeedServerFixture live = FeedServerFixture.start(log, node)) {
      withClient(
          live.address(),
          files,
          servers -> {
            FeedStream stream =
                FeedStream.open(
                    servers,
                    new FeederId("kea1", "f1", 1),
                    FeedOptions.DEFAULT.withGiveUpAfter(Duration.ofSeconds(10)),
                    acked -> {});
            stream.put(FeedItems.items(1, 1).get(0));
            await().atMost(TIMEOUT).until(() -> log.applied("kea1/f1").size() == 1);

            ca.revoke("kea-1");
            node.reloadIfChanged();

            assertRefusalLogged("CN=kea-1", "is revoked by its CA");
            ApiException error =
                catchThrowableOfType(
                    ApiException.class,
                    () -> {
                      stream.put(FeedItems.items(2, 2).get(0));
                      stream.flush();
                    });
            assertThat(error).isNotNull();
            assertThat(log.applied("kea1/f1")).hasSize(1);
            stream.close();
          });
      withClient(live.address(), alice, servers -> assertThat(tryDeleteLink(servers)).isNull());
      // A new certificate is accepted again.
      withClient(
          live.address(),
          ca.client("kea-1", Role.FEEDER, "kea1"),
          servers -> feed(servers, "kea1"));
    }
  }

  @Test
  void revokedNode_isRefusedByAClient_alsoIfItCouldResumeItsSession() throws Exception {
    TestCertificates ca = new TestCertificates(directory.resolve("revoked-node"), "edge");
    // The holder of a stolen key does not load the CRL.
    TlsFiles stolen = ca.node("n1", "127.0.0.1");
    Path ownCa = Files.copy(stolen.ca(), directory.resolve("stolen.crt"));
    ReloadingTls node = ReloadingTls.open(new TlsFiles(ownCa, stolen.certificate(), stolen.key()));
    ReloadingTls client = ReloadingTls.open(ca.client("alice", Role.OPERATOR));
    try (FeedServerFixture live = FeedServerFixture.start(log, node);
        ServerList servers =
            new ServerList(List.of(live.address()), ApiSecurity.verifyingHostNames(client))) {
      assertThat(tryDeleteLink(servers)).isNull();

      ca.revoke("n1");
      client.reloadIfChanged();

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(tryDeleteLink(servers)).hasMessageContaining("is revoked by its CA"));
    }
  }

  @Test
  @Tag("slow")
  void certificateThatExpiresOnAnOpenConnection_isRetriedUntilItIsRenewed() throws Exception {
    ServerList[] connected = new ServerList[1];
    Instant[] expiry = new Instant[1];
    await() // on a busy machine it may expire before the handshake
        .ignoreExceptionsMatching(e -> e instanceof ApiException || e instanceof IOException)
        .untilAsserted(
            () -> {
              if (connected[0] != null) {
                connected[0].close();
              }
              ReloadingTls own =
                  ReloadingTls.open(edge.expiringFeeder("kea-3", "kea1", Duration.ofSeconds(4)));
              expiry[0] = own.expiry();
              connected[0] =
                  new ServerList(List.of(api.address()), ApiSecurity.verifyingHostNames(own));
              open(connected[0], "kea1").close();
            });
    try (ServerList servers = connected[0]) {
      await().until(() -> Instant.now().isAfter(expiry[0].plusSeconds(1)));
      FutureTask<FeedStream> opening = new FutureTask<>(() -> openAsService(servers, "kea1"));
      new Thread(opening, "feeder").start();
      assertRefusalLogged("the peer's certificate is no longer valid");

      edge.client("kea-3", Role.FEEDER, "kea1");
      try (FeedStream stream = opening.get(2, TimeUnit.MINUTES)) {
        stream.put(FeedItems.items(1, 1).get(0));
        stream.flush();
      }
    }
    assertThat(log.applied("kea1/f1")).hasSize(1);
  }

  private static FeedStream openAsService(ServerList servers, String source) throws Exception {
    return FeedStream.open(
        servers, new FeederId(source, "f1", 1), FeedOptions.DEFAULT.asService(), acked -> {});
  }

  @Test
  void wrongCertificate_failsAOneTimeFeeder_andAWrongSourceFailsAService() throws Exception {
    withClient(
        api.address(),
        edge.node("n9", "127.0.0.1"),
        servers -> {
          ApiException e = catchThrowableOfType(ApiException.class, () -> open(servers, "kea1"));
          assertThat(e.kind()).isEqualTo(ApiException.Kind.REFUSED);
          assertThat(e).hasMessageContaining("node n9 is not a member");
        });
    withClient(
        api.address(),
        edge.client("kea-4", Role.FEEDER, "kea1"),
        servers -> {
          ApiException e =
              catchThrowableOfType(ApiException.class, () -> openAsService(servers, "kea2"));
          assertThat(e.kind()).isEqualTo(ApiException.Kind.REFUSED);
          assertThat(e).hasMessageContaining("is not allowed to feed as source kea2");
        });
  }

  // The two certificates have different rights, which shows which of them a call uses.
  @Test
  void renewedCertificate_onAnOpenConnection_isUsedForTheNextCall() throws Exception {
    ReloadingTls own = ReloadingTls.open(edge.client("kea-2", Role.FEEDER, "kea1"));
    try (ServerList servers =
            new ServerList(List.of(api.address()), ApiSecurity.verifyingHostNames(own));
        FeedStream before = open(servers, "kea1")) {
      edge.client("kea-2", Role.FEEDER, "kea2");

      await()
          .atMost(TIMEOUT)
          .ignoreException(ApiException.class) // the files are polled once a second
          .untilAsserted(() -> feed(servers, "kea2"));
      before.put(FeedItems.items(1, 1).get(0));
      before.flush();
    }
    assertThat(log.applied("kea2/f1")).hasSize(1);
    assertThat(log.applied("kea1/f1")).as("the open stream continues").hasSize(1);
  }

  @Test
  void renewedCertificates_areReloadedByBothSidesWithoutARestart() throws Exception {
    Path renewed = directory.resolve("renewed");
    TestCertificates first = new TestCertificates(renewed, "edge");
    ReloadingTls node = ReloadingTls.open(first.node("n1", "127.0.0.1"));
    ReloadingTls alice = ReloadingTls.open(first.client("alice", Role.OPERATOR));
    X509Certificate before = alice.certificate();
    try (FeedServerFixture live = FeedServerFixture.start(log, node)) {
      // A new CA replaces the first, under the same file names.
      TestCertificates next = new TestCertificates(renewed, "edge");
      next.node("n1", "127.0.0.1");
      next.client("alice", Role.OPERATOR);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                try (ServerList fresh =
                    new ServerList(
                        List.of(live.address()), ApiSecurity.verifyingHostNames(alice))) {
                  assertThat(tryDeleteLink(fresh)).isNull();
                }
                assertThat(alice.certificate()).isNotEqualTo(before);
              });
    }
  }
}
