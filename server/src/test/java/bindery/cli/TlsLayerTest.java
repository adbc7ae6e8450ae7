package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.cert.TestCertificates;
import bindery.model.DaemonThreads;
import bindery.model.HostPort;
import bindery.tls.LiveTls;
import bindery.tls.PeerNames;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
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

/** What a query over TLS shows to servers, and what it says of those that do not let it in. */
final class TlsLayerTest {
  // As a node does with a host that is not listed, whatever certificate it has.
  @Test
  void query_serverClosesAtOnce_namesItsRequestors(@TempDir Path folder) throws IOException {
    TlsFiles own = new TestCertificates(folder, "edge").client("edge-7", Role.VIEWER);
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
              own.ca().toString(),
              "--cert",
              own.certificate().toString(),
              "--key",
              own.key().toString(),
              "--server",
              "127.0.0.1:" + listener.getLocalPort());

      assertThat(run.exit()).isEqualTo(7);
      assertThat(run.err()).contains("this host is not among its requestors");
    }
  }

  // The old one may be revoked by then, and a relay that goes on showing it is shut out.
  @Test
  void over_afterARenewal_showsTheNewCertificate(@TempDir Path folder) throws Exception {
    TestCertificates edge = new TestCertificates(folder, "edge");
    LiveTls node = LiveTls.open(edge.node("n1", "127.0.0.1"));
    LiveTls own = LiveTls.open(edge.client("edge-7", Role.VIEWER));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {node.keys()},
        new TrustManager[] {node.trust(PeerNames.ANY, (end, reason) -> {})},
        null);
    TlsLayer layer = new TlsLayer(own);
    try (ServerSocket listener =
        context
            .getServerSocketFactory()
            .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Certificate before = shown(layer, listener);

      edge.client("edge-7", Role.VIEWER);
      own.look();

      assertThat(shown(layer, listener)).isEqualTo(own.certificate()).isNotEqualTo(before);
    }
  }

  /** The certificate that the server sees on a new connection. */
  private static Certificate shown(TlsLayer layer, ServerSocket listener) throws Exception {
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
      // With it comes the ticket by which the session could be resumed.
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
