package bindery.apiclient;

import bindery.tls.ReloadingTls;
import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.util.Collections;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;

/**
 * Holds the TLS context for API connections, and invalidates cached sessions when the client
 * certificate is renewed. Not thread-safe.
 */
final class ClientTls {
  private final ReloadingTls tls;
  private final SslContext context;
  private X509Certificate presented;

  ClientTls(ApiSecurity security) {
    tls = security.tls();
    context = security.newContext();
    presented = tls.certificate();
  }

  SslContext context() {
    return context;
  }

  /**
   * Switches new connections to the certificate that is now on disk.
   *
   * @return true if it differs from the one that open connections presented
   */
  boolean refreshCertificate() {
    tls.reloadIfDue();
    if (tls.certificate().equals(presented)) {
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
    // A resumed session would keep its original certificate.
    SSLSessionContext sessions = context.sessionContext();
    for (byte[] id : Collections.list(sessions.getIds())) {
      SSLSession session = sessions.getSession(id);
      if (session != null) {
        session.invalidate();
      }
    }
  }
}
