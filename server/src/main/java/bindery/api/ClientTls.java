package bindery.api;

import bindery.tls.LiveTls;
import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.util.Collections;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;

/**
 * The TLS that connections to nodes are made by, and the certificate that they show. One thread.
 */
final class ClientTls {
  private final LiveTls tls;
  private final SslContext context;
  private X509Certificate shown;

  ClientTls(ApiSecurity security) {
    tls = security.tls();
    context = security.context();
    shown = tls.certificate();
  }

  SslContext context() {
    return context;
  }

  /**
   * Has new connections show the certificate that is in the files now.
   *
   * @return whether that is another one than open connections have shown
   */
  boolean takeRenewed() {
    tls.lookIfDue();
    if (tls.certificate().equals(shown)) {
      return false;
    }
    forgetSessions();
    return true;
  }

  /** Reads the files now, and makes the next connection do a full handshake with them. */
  void reload() {
    tls.look();
    forgetSessions();
  }

  private void forgetSessions() {
    shown = tls.certificate();
    // A session that is taken up again goes on with the certificate that it began with.
    SSLSessionContext sessions = context.sessionContext();
    for (byte[] id : Collections.list(sessions.getIds())) {
      SSLSession session = sessions.getSession(id);
      if (session != null) {
        session.invalidate();
      }
    }
  }
}
