package bindery.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Explains the common reasons why a certificate is not trusted, with a remedy. The JDK makes the
 * actual trust decision.
 */
final class TrustDiagnoser {
  private TrustDiagnoser() {}

  /**
   * Checks a chain's validity periods and its issuer.
   *
   * @param chain the leaf first
   * @param caLocation the location of the CAs, for the message
   * @throws CertificateException on failure; its cause carries the reason for the TLS alert
   */
  static void check(
      List<X509Certificate> chain, List<X509Certificate> caCertificates, String caLocation)
      throws CertificateException {
    checkValidity(chain);
    checkIssuer(chain, caCertificates, caLocation);
  }

  static void checkValidity(List<X509Certificate> chain) throws CertificateException {
    for (X509Certificate one : chain) {
      try {
        one.checkValidity();
      } catch (CertificateExpiredException e) {
        throw error(
            "%s expired on %s (expected a valid certificate: bindery cert renew)"
                .formatted(CertificatePrincipal.describe(one), one.getNotAfter().toInstant()),
            BasicReason.EXPIRED);
      } catch (CertificateNotYetValidException e) {
        throw error(
            CertificatePrincipal.describe(one)
                + " is not valid before "
                + one.getNotBefore().toInstant()
                + " (expected a certificate that is valid now; check this host's clock)",
            BasicReason.NOT_YET_VALID);
      }
    }
  }

  static void checkIssuer(
      List<X509Certificate> chain, List<X509Certificate> caCertificates, String caLocation)
      throws CertificateException {
    X509Certificate last = chain.get(chain.size() - 1);
    if (caCertificates.stream().noneMatch(ca -> isIssuedBy(last, ca))) {
      throw error(
          CertificatePrincipal.describe(chain.get(0))
              + " is signed by "
              + last.getIssuerX500Principal().getName()
              + ", which is not a trusted CA in "
              + caLocation
              + " (expected a signature by "
              + String.join(
                  " or ",
                  caCertificates.stream()
                      .map(ca -> ca.getSubjectX500Principal().getName())
                      .distinct()
                      .toList())
              + "; the CA's key must match, not only its name)",
          BasicReason.UNSPECIFIED);
    }
  }

  /** Returns whether the CA signed the certificate, or is that certificate. */
  static boolean isIssuedBy(X509Certificate certificate, X509Certificate ca) {
    if (certificate.equals(ca)) {
      return true;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal());
    } catch (GeneralSecurityException e) {
      return false; // signed by another key
    }
  }

  static CertificateException revokedError(X509Certificate certificate) {
    return error(
        CertificatePrincipal.describe(certificate)
            + " is revoked by its CA (expected a new certificate: bindery cert renew)",
        BasicReason.REVOKED);
  }

  private static CertificateException error(String message, BasicReason reason) {
    return new CertificateException(
        message, new CertPathValidatorException(message, null, null, -1, reason));
  }
}
