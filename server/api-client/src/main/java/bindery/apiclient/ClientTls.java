package bindery.apiclient;

import bindery.tls.ReloadingTls;
import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.util.Collections;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;

/**
 * Holds the TLS context for API connections, and invalidates cached sessions when the client
 * certificate is renewed or the CRL changes. Not thread-safe.
 */
final class ClientTls {
  private final ReloadingTls tls;
  private final SslContext context;
  private X509Certificate presented;
  private long crlReloadCount;

  ClientTls(ApiSecurity security) {
    tls = security.tls();
    context = security.newContext();
    presented = tls.certificate();
    crlReloadCount = tls.crlReloadCount();
  }

  SslContext context() {
    return context;
  }

  /**
   * Switches new connections to the certificate and the CRL that are now on disk.
   *
   * @return true if open connections began with other ones
   */
  boolean refresh() {
    tls.reloadIfDue();
    if (tls.certificate().equals(presented) && tls.crlReloadCount() == crlReloadCount) {
      return false;
    }
    invalidateSessions();
    return true;
  }

  /** Reads the files now, and makes the next connection do a full handshake with them. */
  void reload() {
    tls.reloadIfChanged();
    invalidateSessions();
  }

  private void invalidateSessions() {
    presented = tls.certificate();
    crlReloadCount = tls.crlReloadCount();
    // A resumed session would keep its original certificate, and not verify the node's again.
    SSLSessionContext sessions = context.sessionContext();
    for (byte[] id : Collections.list(sessions.getIds())) {
      SSLSession session = sessions.getSession(id);
      if (session != null) {
        session.invalidate();
      }
    }
  }
}
