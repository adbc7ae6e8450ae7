package bindery.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Holds the CRLs (RFC 5280 5) of one file, at most one for each CA. Immutable. */
final class RevocationLists {
  static final RevocationLists NONE = new RevocationLists(List.of());

  // The OID of the delta CRL indicator (RFC 5280 5.2.4).
  private static final String DELTA_CRL_OID = "2.5.29.27";

  private final List<X509CRL> lists;

  private RevocationLists(List<X509CRL> lists) {
    this.lists = List.copyOf(lists);
  }

  /**
   * Reads a file. An overdue CRL is accepted, so its certificates stay revoked.
   *
   * @param issuers the CAs whose CRLs are accepted
   * @throws IOException if the file is unreadable or has no CRL, or a CRL is incomplete or from
   *     another CA
   */
  static RevocationLists read(Path file, List<X509Certificate> issuers) throws IOException {
    List<X509CRL> lists = PemFile.read(file).revocationLists();
    if (lists.isEmpty()) {
      throw new IOException(
          file
              + ": contains no CRL (expected a PEM block that starts with -----BEGIN X509 CRL-----,"
              + " as written by bindery cert revoke)");
    }
    for (X509CRL list : lists) {
      String name = file + ": the CRL of " + list.getIssuerX500Principal().getName();
      if (issuers.stream().noneMatch(issuer -> isSignedBy(list, issuer))) {
        throw new IOException(
            name
                + " is not signed by a trusted CA (expected a signature by "
                + String.join(
                    " or ",
                    issuers.stream()
                        .map(issuer -> issuer.getSubjectX500Principal().getName())
                        .distinct()
                        .toList())
                + "; the CA's key must match, not only its name)");
      }
      if (list.getExtensionValue(DELTA_CRL_OID) != null || list.hasUnsupportedCriticalExtension()) {
        throw new IOException(
            name
                + " is not supported (expected a complete CRL, not a delta CRL or one with unknown"
                + " critical extensions)");
      }
    }
    return new RevocationLists(lists);
  }

  private static boolean isSignedBy(X509CRL list, X509Certificate issuer) {
    try {
      list.verify(issuer.getPublicKey());
      return list.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
    } catch (GeneralSecurityException e) {
      return false; // signed by another key
    }
  }

  /**
   * Returns the reason if a CA's CRL is older than before or missing, which would readmit revoked
   * certificates.
   *
   * @param issuers the trusted CAs; others need no CRL
   */
  Optional<String> findRollback(RevocationLists before, List<X509Certificate> issuers) {
    // during a rotation, two CAs may have the same name
    for (X509Certificate issuer : issuers) {
      Optional<Instant> previous = before.newestOf(issuer);
      Optional<Instant> newest = newestOf(issuer);
      if (previous.isPresent() && (newest.isEmpty() || newest.get().isBefore(previous.get()))) {
        return Optional.of(
            "the CRL of "
                + issuer.getSubjectX500Principal().getName()
                + newest
                    .map(time -> " was issued on " + time + ", before the one in use")
                    .orElse(" is missing")
                + " (expected a CRL issued on "
                + previous.get()
                + " or later; put the CRLs of all CAs in this one file)");
      }
    }
    return Optional.empty();
  }

  private Optional<Instant> newestOf(X509Certificate issuer) {
    return lists.stream()
        .filter(list -> isSignedBy(list, issuer))
        .map(list -> list.getThisUpdate().toInstant())
        .max(Comparator.naturalOrder());
  }

  /** Returns true if there is no CRL, not even one that lists nothing. */
  boolean isEmpty() {
    return lists.isEmpty();
  }

  boolean isRevoked(Certificate certificate) {
    return lists.stream().anyMatch(list -> list.isRevoked(certificate));
  }

  int revokedCount() {
    return lists.stream()
        .map(X509CRL::getRevokedCertificates)
        .filter(Objects::nonNull)
        .mapToInt(entries -> entries.size())
        .sum();
  }

  /** Returns the earliest nextUpdate; {@link Instant#MAX} if no CRL has one. */
  Instant nextUpdate() {
    return lists.stream()
        .map(X509CRL::getNextUpdate)
        .filter(Objects::nonNull)
        .map(date -> date.toInstant())
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }
}
