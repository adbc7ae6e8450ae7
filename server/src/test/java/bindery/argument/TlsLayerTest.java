package bindery.argument;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.cert.TestCertificates;
import bindery.model.HostPort;
import bindery.tls.CertificateNameVerifier;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which certificate a TLS leasequery presents, and the error when the server closes the
 * connection.
 */
final class TlsLayerTest {
  // A node does this to a host that is not an allowed requestor, whatever its certificate.
  @Test
  void query_serverClosesImmediately_mentionsAllowedRequestors(@TempDir Path directory)
      throws IOException {
    TlsFiles clientTls = new TestCertificates(directory, "edge").client("edge-7", Role.VIEWER);
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread closer = new Thread(() -> closeEach(listener), "closer");
      closer.setDaemon(true);
      closer.start();

      CommandRun run =
          CommandRun.of(
              "query",
              "client",
              "0003000102005e20000b",
              "--duid",
              "0003000102005e10000a",
              "--attempts",
              "1",
              "--tls",
              "--ca",
              clientTls.ca().toString(),
              "--cert",
              clientTls.certificate().toString(),
              "--key",
              clientTls.key().toString(),
              "--server",
              "127.0.0.1:" + listener.getLocalPort());

      assertThat(run.exit()).isEqualTo(7);
      assertThat(run.err())
          .contains("this host is not listed in the server's leasequery.requestors");
    }
  }

  // The old certificate may have been revoked, which would lock out a relay that keeps presenting
  // it.
  @Test
  void connect_afterRenewal_presentsNewCertificate(@TempDir Path directory) throws Exception {
    TestCertificates edge = new TestCertificates(directory, "edge");
    ReloadingTls node = ReloadingTls.open(edge.node("n1", "127.0.0.1"));
    ReloadingTls clientTls = ReloadingTls.open(edge.client("edge-7", Role.VIEWER));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {node.keyManager()},
        new TrustManager[] {node.trustManager(CertificateNameVerifier.ANY, (peer, reason) -> {})},
        null);
    TlsLayer layer = new TlsLayer(clientTls);
    try (ServerSocket listener =
        context
            .getServerSocketFactory()
            .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Certificate before = presentedCertificate(layer, listener);

      edge.client("edge-7", Role.VIEWER);
      clientTls.reloadIfChanged();

      assertThat(presentedCertificate(layer, listener))
          .isEqualTo(clientTls.certificate())
          .isNotEqualTo(before);
    }
  }

  /** Returns the certificate that the server sees on a new connection. */
  private static Certificate presentedCertificate(TlsLayer layer, ServerSocket listener)
      throws Exception {
    FutureTask<Certificate> seen =
        new FutureTask<>(
            () -> {
              try (SSLSocket accepted = (SSLSocket) listener.accept()) {
                accepted.setNeedClientAuth(true);
                accepted.getOutputStream().write(1);
                return accepted.getSession().getPeerCertificates()[0];
              }
            });
    new DaemonThreads("server").newThread(seen).start();
    try (Socket connected = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
      connected.setSoTimeout(60_000);
      Socket secured =
          layer.over(connected, HostPort.parse("127.0.0.1:" + listener.getLocalPort()));
      // Reading also receives the session ticket, which would allow resumption.
      assertThat(secured.getInputStream().read()).isEqualTo(1);
      return seen.get(1, TimeUnit.MINUTES);
    }
  }

  private static void closeEach(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        listener.accept().close();
      } catch (IOException e) {
        return; // closed
      }
    }
  }
}
