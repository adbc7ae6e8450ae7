package bindery.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Checks the names in a certificate whose chain is already trusted. Thread-safe. */
@FunctionalInterface
public interface CertificateNameVerifier {
  /** Accepts any trusted certificate; authorization happens later. */
  CertificateNameVerifier ANY = (certificate, peerAddress) -> {};

  /**
   * Checks a certificate.
   *
   * @param peerAddress the host and port connected to, such as {@code 10.0.0.1:5471}; empty on the
   *     server side
   * @throws CertificateException to reject it; the message states what was expected
   */
  void check(X509Certificate certificate, String peerAddress) throws CertificateException;
}
