package bindery.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Names the side of a TLS connection on which a program presents its certificate. */
enum CertificateUsage {
  SERVER("serverAuth"),
  CLIENT("clientAuth");

  // The JDK's name for the key exchange of TLS 1.3, which needs a key that may sign.
  private static final String AUTH_TYPE = "UNKNOWN";

  private final String extendedKeyUsage;

  CertificateUsage(String extendedKeyUsage) {
    this.extendedKeyUsage = extendedKeyUsage;
  }

  /** Returns the name of the extended key usage, as OpenSSL writes it. */
  String extendedKeyUsage() {
    return extendedKeyUsage;
  }

  /**
   * Returns why a peer with the same CAs would now reject the local certificate on this side. It
   * runs the peer's own validation, which also covers the dates, the chain and other extensions.
   */
  Optional<String> findRejection(TlsMaterial material) {
    X509Certificate[] chain = material.keyPair().chain().toArray(new X509Certificate[0]);
    try {
      if (this == SERVER) {
        material.pkix().checkServerTrusted(chain, AUTH_TYPE);
      } else {
        material.pkix().checkClientTrusted(chain, AUTH_TYPE);
      }
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
