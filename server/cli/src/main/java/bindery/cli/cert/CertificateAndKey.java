package bindery.cli.cert;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** Pairs a certificate with its private key. */
record CertificateAndKey(X509Certificate certificate, PrivateKey key) {
  /** Omits the key. */
  @Override
  public String toString() {
    return certificate.getSubjectX500Principal().getName();
  }
}
