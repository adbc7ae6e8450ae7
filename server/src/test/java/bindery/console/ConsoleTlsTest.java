package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.LocalUsers;
import bindery.cli.cert.TestCertificates;
import bindery.http.PageResponse;
import bindery.http.PageServer;
import bindery.tls.CertificateAuthenticator;
import bindery.tls.CertificateNameVerifier;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests who may see lease data in a cluster with TLS, with real handshakes on one port. */
@Tag("slow")
final class ConsoleTlsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private TestCertificates certificates;
  private ReloadingTls nodeTls;
  private PageServer server;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    certificates = new TestCertificates(directory, "edge");
    certificates.revoke();
    nodeTls =
        ReloadingTls.open(
            certificates.node("n1", "127.0.0.1").withCrl(Optional.of(certificates.crl())));
    ConsoleAccess access =
        new ConsoleAccess(
            Optional.of(new CertificateAuthenticator(nodeTls, "edge", "n1"::equals)),
            LocalUsers.ALL);
    server =
        PageServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            access.serverTls(),
            request -> PageResponse.text(PageResponse.OK, describe(access.check(request))),
            TIMEOUT);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static String describe(AccessDecision decision) {
    return decision.isAllowed()
        ? "allowed: " + decision.sender()
        : "denied: " + decision.denial().orElseThrow() + " who=" + decision.sender();
  }

  private SocketFactory tlsClient(KeyManager... keys) throws Exception {
    TrustManager trust = nodeTls.trustManager(CertificateNameVerifier.ANY, (peer, reason) -> {});
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[] {trust}, null);
    return context.getSocketFactory();
  }

  private SocketFactory tlsClient(TlsFiles files) throws Exception {
    return tlsClient(ReloadingTls.open(files).keyManager());
  }

  private Socket connect(SocketFactory client) throws IOException {
    Socket socket = client.createSocket("127.0.0.1", server.address().getPort());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return socket;
  }

  private static String get(Socket socket, String headers) throws IOException {
    try (socket) {
      String request = "GET / HTTP/1.1\r\nHost: 127.0.0.1\r\n" + headers + "\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String get(SocketFactory client) throws IOException {
    return get(connect(client), "");
  }

  @Test
  void request_withACertificate_isAllowedOnlyForReadingRoles() throws Exception {
    assertThat(get(tlsClient(certificates.client("alice", Role.VIEWER))))
        .endsWith("allowed: viewer alice");
    assertThat(get(tlsClient(certificates.client("bob", Role.OPERATOR))))
        .endsWith("allowed: operator bob");
    assertThat(get(tlsClient(certificates.client("kea", Role.FEEDER, "kea1"))))
        .contains("denied: The certificate of feeder kea of kea1 may not read leases")
        .endsWith("who=feeder kea of kea1");
    assertThat(get(tlsClient(certificates.client("nightly", Role.BACKUP))))
        .contains("denied: ", "may not read leases");
    assertThat(get(tlsClient(certificates.node("n9", "127.0.0.1"))))
        .contains("denied: ", "is not a member")
        .endsWith("who=node n9");
    assertThat(get(tlsClient(certificates.unnamed("carol"))))
        .contains("denied: ", "no role")
        .containsPattern("who=the certificate of .*CN=carol.*serial number");
  }

  @Test
  void request_plainHttpFromLoopback_isAnsweredButDenied() throws Exception {
    assertThat(get(SocketFactory.getDefault()))
        .startsWith("HTTP/1.1 200")
        .contains("denied: ", "needs HTTPS");
  }

  @Test
  void request_httpsWithoutACertificate_isAnsweredButDenied() throws Exception {
    assertThat(get(tlsClient()))
        .startsWith("HTTP/1.1 200")
        .contains("denied: ", "presented no certificate", "Import a viewer or operator")
        .endsWith("who=");
  }

  @Test
  void request_fromAnotherSiteWithACertificate_isDenied() throws Exception {
    SocketFactory alice = tlsClient(certificates.client("alice", Role.VIEWER));

    assertThat(get(connect(alice), "Sec-Fetch-Site: cross-site\r\n"))
        .contains("denied: ")
        .endsWith("who=viewer alice");
  }

  @Test
  void handshake_certificateOfAnotherCa_fails(@TempDir Path directory) throws Exception {
    SocketFactory stranger =
        tlsClient(new TestCertificates(directory, "edge").client("alice", Role.OPERATOR));

    assertThatThrownBy(() -> get(stranger)).isInstanceOf(IOException.class);
  }

  @Test
  void request_certificateRevokedAfterTheHandshake_isDenied() throws Exception {
    SocketFactory alice = tlsClient(certificates.client("alice", Role.VIEWER));
    assertThat(get(alice)).contains("allowed: ");
    // The client resumes the session, so this handshake verifies no certificate.
    SSLSocket resumed = (SSLSocket) connect(alice);
    resumed.startHandshake();

    certificates.revoke("alice");
    nodeTls.reloadIfChanged();

    assertThat(get(resumed, "")).contains("denied: ", "revoked").endsWith("who=viewer alice");
  }

  @Test
  void handshake_afterTheNodeCertificateIsRenewed_presentsTheNewOne() throws Exception {
    TlsFiles renewed = certificates.node("n1", "127.0.0.1");
    nodeTls.reloadIfChanged();

    try (SSLSocket socket = (SSLSocket) connect(tlsClient())) {
      assertThat(socket.getSession().getPeerCertificates()[0])
          .isEqualTo(ReloadingTls.open(renewed).certificate());
    }
  }
}
