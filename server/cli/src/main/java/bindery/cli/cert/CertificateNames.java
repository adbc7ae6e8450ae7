package bindery.cli.cert;

import bindery.tls.CertificateSubject;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Holds the common name and subject alternative names for a certificate.
 *
 * @param commonName 1..64 characters
 * @param hosts the server's DNS names and IP addresses; empty for a client
 * @param uris the identity in the cluster; see {@code CertificatePrincipal.uris}
 */
record CertificateNames(String commonName, List<String> hosts, List<String> uris) {
  CertificateNames {
    hosts = List.copyOf(hosts);
    uris = List.copyOf(uris);
  }

  static CertificateNames of(X509Certificate certificate) {
    CertificateSubject subject = CertificateSubject.of(certificate);
    return new CertificateNames(subject.commonName(), subject.hosts(), subject.uris());
  }

  boolean isServer() {
    return !hosts.isEmpty();
  }
}
