package bindery.kea.check;

import bindery.tls.PemFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Holds a certificate chain or a set of CAs, and finds reasons why a TLS handshake must fail. It is
 * only for diagnosis, and does not prove that a certificate is valid.
 *
 * @param certificates empty if they are unknown, for example because Kea runs in a container. An
 *     unknown list has no fault.
 */
record CertificateList(List<X509Certificate> certificates) {
  private static final CertificateList UNKNOWN = new CertificateList(List.of());
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");
  private static final Integer IP_ADDRESS_NAME = 7; // a GeneralName of RFC 5280

  static CertificateList read(Optional<Path> file) {
    try {
      // Kea's trust-anchor can also be a directory.
      return file.isPresent() && Files.isRegularFile(file.get())
          ? new CertificateList(PemFile.read(file.get()).certificates())
          : UNKNOWN;
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  static CertificateList ofJdkTrustStore() {
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      return factory.getTrustManagers()[0] instanceof X509TrustManager manager
          ? new CertificateList(List.of(manager.getAcceptedIssuers()))
          : UNKNOWN;
    } catch (GeneralSecurityException e) {
      return UNKNOWN;
    }
  }

  /** Returns the certificates of both lists. The result is unknown if one of them is. */
  CertificateList plus(CertificateList other) {
    return certificates.isEmpty() || other.certificates.isEmpty()
        ? UNKNOWN
        : new CertificateList(
            Stream.concat(certificates.stream(), other.certificates.stream()).toList());
  }

  /** Returns whether these CAs have signed no certificate of the chain. */
  boolean rejects(CertificateList chain) {
    return !certificates.isEmpty()
        && !chain.certificates.isEmpty()
        && chain.certificates.stream().noneMatch(this::trusts);
  }

  private boolean trusts(X509Certificate certificate) {
    return certificates.stream()
        .anyMatch(ca -> ca.equals(certificate) || hasSigned(ca, certificate));
  }

  private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
    if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Returns whether a URL's host is an IP address that the first certificate does not name. */
  boolean lacksAddress(String host) {
    if (!IP_ADDRESS.matcher(host).matches() || certificates.isEmpty()) {
      return false;
    }
    try {
      InetSocketAddress address = new InetSocketAddress(host, 0);
      Collection<List<?>> names = certificates.get(0).getSubjectAlternativeNames();
      return names == null
          || names.stream()
              .filter(name -> IP_ADDRESS_NAME.equals(name.get(0)))
              .map(name -> new InetSocketAddress(String.valueOf(name.get(1)), 0))
              .noneMatch(address::equals);
    } catch (CertificateParsingException e) {
      return false;
    }
  }
}
