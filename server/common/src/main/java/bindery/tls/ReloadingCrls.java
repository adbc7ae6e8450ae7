package bindery.tls;

import bindery.base.Plural;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the certificate revocation lists (CRLs) from a file, and reloads them when it changes.
 *
 * <p>It is separate from the other TLS files, so that an error in those cannot delay a revocation.
 * An unusable file is ignored and an overdue CRL stays in force, since admitting everyone would be
 * as wrong as admitting no one. Both cases are logged. Thread-safe.
 */
final class ReloadingCrls {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingCrls.class);

  private final Optional<Path> file;
  private final ReloadingValue<RevocationLists> lists;

  @GuardedBy("this") private List<X509Certificate> issuers;

  @GuardedBy("this") private boolean isOverdueLogged;

  /**
   * Reads the file.
   *
   * @param file empty if nothing is revoked
   * @param isRequired false for a file that the operator has not named. It may be absent, and is
   *     only a warning if it is unusable. It is loaded as soon as it is usable
   * @param issuers the CAs whose CRLs are accepted
   * @throws IOException if a required file is unusable
   */
  ReloadingCrls(Optional<Path> file, boolean isRequired, List<X509Certificate> issuers)
      throws IOException {
    this.file = file;
    this.issuers = issuers;
    lists =
        new ReloadingValue<>(
            file.stream().toList(),
            () ->
                isRequired
                    ? RevocationLists.read(file.orElseThrow(), issuers)
                    : RevocationLists.NONE);
    if (!isRequired && file.isPresent()) {
      var unused =
          lists.reloadIfChanged(
              /* isForced= */ true, () -> reload(file.get(), issuers), this::logError);
    }
  }

  RevocationLists lists() {
    return lists.get();
  }

  /** Reloads if the file or the issuers changed, and returns whether new CRLs are in force. */
  synchronized boolean reloadIfChanged(List<X509Certificate> currentIssuers) {
    if (file.isEmpty()) {
      return false;
    }
    logIfOverdue(file.get());
    if (!lists.reloadIfChanged(
        !currentIssuers.equals(issuers) || lists.error().isPresent(),
        () -> reload(file.get(), currentIssuers),
        this::logError)) {
      return false;
    }
    issuers = currentIssuers;
    if (lists().isEmpty()) {
      return false;
    }
    isOverdueLogged = false;
    LOG.info(
        "event=tls_revocations_reloaded crl={} revoked={} next_update={} loaded the"
            + " changed CRL file, which is now in force (revoked is the number of certificates"
            + " that it lists)",
        file.get(),
        lists().revokedCount(),
        lists().nextUpdate());
    return true;
  }

  private RevocationLists reload(Path from, List<X509Certificate> trusted) throws IOException {
    if (lists().isEmpty() && !Files.exists(from)) {
      return RevocationLists.NONE;
    }
    RevocationLists loaded = RevocationLists.read(from, trusted);
    Optional<String> rollback = loaded.findRollback(lists(), trusted);
    if (rollback.isPresent()) {
      throw new IOException(from + ": " + rollback.get());
    }
    return loaded;
  }

  private void logError(String error) {
    if (lists().isEmpty()) {
      LOG.error("event=tls_revocations_refused {}", unusedMessage(error));
      return;
    }
    LOG.error(
        "event=tls_revocations_refused cannot reload the CRL file; the previous CRL"
            + " stays in force (revoked certificates: {}): {}; newly revoked certificates are"
            + " still accepted until you fix the file",
        lists().revokedCount(),
        error);
  }

  private static String unusedMessage(String error) {
    return "the CRL file beside tls.ca cannot be used, so revoked certificates are accepted: "
        + error
        + "; replace the file with the CA's current CRL, or delete it if the CA has none";
  }

  @GuardedBy("this") private void logIfOverdue(Path from) {
    if (!isOverdueLogged && isOverdue()) {
      isOverdueLogged = true;
      LOG.warn("event=tls_revocations_overdue {}", overdueMessage(from));
    }
  }

  private boolean isOverdue() {
    return Instant.now().isAfter(lists().nextUpdate());
  }

  private String overdueMessage(Path from) {
    return String.format(
        "the CRL in %s was due for an update on %s; it stays in force, but certificates"
            + " revoked after it was issued are still accepted (expected the CA's latest CRL)",
        from, lists().nextUpdate());
  }

  /** Returns the current warnings, including one if the local certificate is revoked. */
  List<String> warnings(Certificate localCertificate) {
    List<String> warnings = new ArrayList<>();
    lists
        .error()
        .ifPresent(
            error ->
                warnings.add(
                    lists().isEmpty()
                        ? unusedMessage(error)
                        : "the CRL file has changed but cannot be loaded; the previous CRL, with "
                            + Plural.of(lists().revokedCount(), "revoked certificate")
                            + ", stays in force: "
                            + error));
    if (isOverdue()) {
      file.ifPresent(from -> warnings.add(overdueMessage(from)));
    }
    if (lists().isRevoked(localCertificate)) {
      warnings.add(
          "this node's certificate is revoked, so other nodes reject it (expected a new"
              + " certificate: bindery cert renew)");
    }
    return warnings;
  }
}
