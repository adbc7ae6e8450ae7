package bindery.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * Holds the common name and subject alternative names of a certificate.
 *
 * @param commonName the subject's CN, or the whole subject if it has none
 * @param hosts the DNS names and IP addresses
 * @param uris the {@code bindery:CLUSTER/ROLE/NAME} URIs
 */
public record CertificateSubject(String commonName, List<String> hosts, List<String> uris) {
  private static final int SAN_DNS = 2;
  private static final int SAN_IP_ADDRESS = 7;

  public static CertificateSubject of(X509Certificate certificate) {
    return new CertificateSubject(
        commonName(certificate.getSubjectX500Principal().getName()),
        hosts(certificate),
        CertificatePrincipal.uris(certificate));
  }

  static List<String> hosts(X509Certificate certificate) {
    return CertificatePrincipal.alternativeNames(certificate, SAN_DNS, SAN_IP_ADDRESS);
  }

  private static String commonName(String subject) {
    try {
      return new LdapName(subject)
          .getRdns().stream()
              .filter(rdn -> rdn.getType().equalsIgnoreCase("CN"))
              .map(rdn -> String.valueOf(rdn.getValue()))
              .findFirst()
              .orElse(subject);
    } catch (InvalidNameException e) {
      return subject;
    }
  }
}
