package bindery.cli.cert;

import bindery.model.Ipv6Address;
import bindery.tls.CertificateSubject;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Holds the common name and subject alternative names for a certificate.
 *
 * @param commonName 1..64 characters
 * @param hosts the server's DNS names and IP addresses; empty for a client
 * @param uris the identity in the cluster; see {@code CertificatePrincipal.uris}
 */
record CertificateNames(String commonName, List<String> hosts, List<String> uris) {
  // Commands run on the node itself connect to loopback by default.
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
  private static final Pattern IPV4 =
      Pattern.compile("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}");
  private static final Pattern NUMBERS = Pattern.compile("[0-9.]+");
  private static final Pattern DNS = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,252}");

  CertificateNames {
    hosts = List.copyOf(hosts);
    uris = List.copyOf(uris);
  }

  static CertificateNames of(X509Certificate certificate) {
    CertificateSubject subject = CertificateSubject.of(certificate);
    return new CertificateNames(subject.commonName(), subject.hosts(), subject.uris());
  }

  /** Returns the node's name if that can be a host name, the addresses, and loopback. */
  static List<String> hostsOfNode(String name, List<String> addresses) {
    return Stream.of(isHost(name) ? List.of(name) : List.<String>of(), addresses, LOOPBACK)
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** Returns whether the text is a DNS name or an IP address. */
  static boolean isHost(String text) {
    if (text.indexOf(':') < 0) {
      return (NUMBERS.matcher(text).matches() ? IPV4 : DNS).matcher(text).matches();
    }
    try {
      var unused = Ipv6Address.parse(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Adds the hosts and URIs of the other names that these lack. */
  CertificateNames with(CertificateNames other) {
    return new CertificateNames(commonName, union(hosts, other.hosts), union(uris, other.uris));
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  boolean isServer() {
    return !hosts.isEmpty();
  }
}
