package bindery.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Holds the certificate chain, key and trusted CAs as loaded from one endpoint's TLS files.
 *
 * @param caCertificates at least one
 * @param pkix the JDK's trust manager for those CAs
 */
record TlsMaterial(
    KeyPairFiles.Loaded keyPair,
    List<X509Certificate> caCertificates,
    X509ExtendedTrustManager pkix) {
  static TlsMaterial of(KeyPairFiles.Loaded keyPair, List<X509Certificate> caCertificates)
      throws IOException {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      int count = 0;
      for (X509Certificate one : caCertificates) {
        store.setCertificateEntry("authority-" + count++, one);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager pkix) {
          return new TlsMaterial(keyPair, List.copyOf(caCertificates), pkix);
        }
      }
      throw new IOException("this Java runtime has no PKIX trust manager");
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  X509Certificate certificate() {
    return keyPair.chain().get(0);
  }

  /** Returns the possible CRL issuers: the CAs and the local chain's intermediates. */
  List<X509Certificate> issuers() {
    return Stream.concat(caCertificates.stream(), keyPair.chain().stream().skip(1)).toList();
  }

  /** Returns the latest start of a validity period in the local certificate chain. */
  Instant notBefore() {
    return keyPair.chain().stream()
        .map(one -> one.getNotBefore().toInstant())
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns the earliest expiry in the local certificate chain. */
  Instant expiry() {
    Instant expiry = certificate().getNotAfter().toInstant();
    for (X509Certificate one : keyPair.chain()) {
      expiry = earlier(expiry, one.getNotAfter().toInstant());
    }
    return expiry;
  }

  /** Returns the expiry of the CA that signed the local chain; the latest, if several did. */
  Instant caExpiry() {
    X509Certificate last = keyPair.chain().get(keyPair.chain().size() - 1);
    return caCertificates.stream()
        .filter(ca -> TrustDiagnoser.isIssuedBy(last, ca))
        .map(ca -> ca.getNotAfter().toInstant())
        .max(Comparator.naturalOrder())
        .orElse(expiry()); // not reached: a CA was found when the files were read
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
