package bindery.tls;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the other end of a connection to a node by its certificate. It repeats the
 * handshake's checks for each call or connection. Thread-safe.
 *
 * @param isMember tests whether a node is currently a member; a removed machine's key is no longer
 *     guarded
 */
public record CertificateAuthenticator(
    ReloadingTls tls, String cluster, Predicate<String> isMember) {
  /**
   * Returns the principal that the session's certificate names.
   *
   * @param session null without TLS
   * @throws CertificateException if the certificate is not acceptable now
   */
  public CertificatePrincipal authenticate(@Nullable SSLSession session)
      throws CertificateException {
    Certificate[] chain = chain(session);
    if (!(chain[0] instanceof X509Certificate leaf)) {
      throw new CertificateException("the peer's certificate is not an X.509 certificate");
    }
    tls.checkRevoked(chain);
    try {
      leaf.checkValidity();
    } catch (CertificateException e) {
      throw new CertificateException(
          "the peer's certificate is no longer valid: " + e.getMessage(), e);
    }
    CertificatePrincipal principal;
    try {
      principal = CertificatePrincipal.of(leaf, cluster);
    } catch (NoPrincipalException e) {
      throw new CertificateException(e.getMessage(), e);
    }
    if (principal.role() == Role.NODE && !isMember.test(principal.name())) {
      throw new CertificateException(
          "%s is not a member of cluster %s (expected the certificate of a member or an operator)"
              .formatted(principal, cluster));
    }
    return principal;
  }

  /**
   * Names the peer for a log, even if {@link #authenticate} refuses it. A certificate without a
   * role is named by its subject and serial number. Returns empty if the peer presented none.
   */
  public Optional<String> describePeer(SSLSession session) {
    try {
      return chain(session)[0] instanceof X509Certificate leaf
          ? Optional.of(describe(leaf))
          : Optional.empty();
    } catch (CertificateException e) {
      return Optional.empty();
    }
  }

  private String describe(X509Certificate certificate) {
    try {
      return CertificatePrincipal.of(certificate, cluster).toString();
    } catch (NoPrincipalException e) {
      return CertificatePrincipal.describe(certificate);
    }
  }

  private static Certificate[] chain(@Nullable SSLSession session) throws CertificateException {
    if (session == null) {
      throw new CertificateException(
          "the connection does not use TLS, so the peer has no certificate");
    }
    try {
      return session.getPeerCertificates();
    } catch (SSLPeerUnverifiedException e) {
      throw new CertificateException("the peer presented no certificate", e);
    }
  }
}
