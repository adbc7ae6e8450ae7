package bindery.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a peer's certificate against the current CAs, CRLs and required names, as an X.509 trust
 * manager. The JDK validates the chain; this class rewords its errors. Thread-safe.
 */
final class ReloadingTrustVerifier extends X509ExtendedTrustManager {
  private final ReloadingTls tls;
  private final boolean verifiesHost;
  private final CertificateNameVerifier names;
  private final CertificateRejectionListener rejectionListener;

  ReloadingTrustVerifier(
      ReloadingTls tls,
      boolean verifiesHost,
      CertificateNameVerifier names,
      CertificateRejectionListener rejectionListener) {
    this.tls = tls;
    this.verifiesHost = verifiesHost;
    this.names = names;
    this.rejectionListener = rejectionListener;
  }

  private interface Check {
    void run(X509ExtendedTrustManager pkix) throws CertificateException;
  }

  private void verify(
      X509Certificate[] chain, String peerAddress, Check chainCheck, Check hostCheck)
      throws CertificateException {
    tls.reloadIfDue();
    TlsMaterial material = tls.material();
    try {
      try {
        chainCheck.run(material.pkix());
      } catch (CertificateException e) {
        TrustDiagnoser.check(
            List.of(chain), material.caCertificates(), tls.files().ca().toString());
        throw new CertificateException(
            CertificatePrincipal.describe(chain[0]) + " is not trusted: " + e.getMessage(), e);
      }
      tls.checkRevoked(chain);
      try {
        hostCheck.run(material.pkix());
      } catch (CertificateException e) {
        throw new CertificateException(
            CertificatePrincipal.describe(chain[0])
                + " is valid for "
                + String.join(", ", CertificateSubject.hosts(chain[0]))
                + ", not for the requested host "
                + peerAddress
                + " (expected that host among its names: bindery cert node NAME --address HOST)",
            e);
      }
      names.check(chain[0], peerAddress);
    } catch (CertificateException e) {
      rejectionListener.onRejected(peerAddress, String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private static String peerAddress(@Nullable SSLEngine engine) {
    return engine == null || engine.getPeerHost() == null
        ? ""
        : engine.getPeerHost() + ":" + engine.getPeerPort();
  }

  private static String peerAddress(@Nullable Socket socket) {
    if (socket instanceof SSLSocket tls && tls.getHandshakeSession() != null) {
      return tls.getHandshakeSession().getPeerHost() + ":" + socket.getPort();
    }
    return socket == null ? "" : String.valueOf(socket.getRemoteSocketAddress());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  private void verifyServer(
      X509Certificate[] chain, String type, String peerAddress, Check hostCheck)
      throws CertificateException {
    verify(
        chain,
        peerAddress,
        pkix -> pkix.checkServerTrusted(chain, type),
        verifiesHost ? hostCheck : pkix -> {});
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    verifyServer(
        chain, type, peerAddress(engine), pkix -> pkix.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    verifyServer(
        chain, type, peerAddress(socket), pkix -> pkix.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, "", pkix -> pkix.checkClientTrusted(chain, type), pkix -> {});
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verifyServer(
        chain,
        type,
        "",
        pkix -> {
          throw new CertificateException(
              "cannot verify the server's host name, because the requested host is unknown");
        });
  }

  // Given a list of CAs, the peer would send no certificate instead of one that the error can name.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
