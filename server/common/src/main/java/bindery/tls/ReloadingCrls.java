package bindery.tls;

import bindery.util.Plural;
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

  private final Path file;
  private final ReloadingValue<RevocationLists> lists;

  @GuardedBy("this") private List<X509Certificate> issuers;

  @GuardedBy("this") private boolean isOverdueLogged;

  /**
   * Reads the file.
   *
   * @param isRequired false for a file that the operator has not named. It may be absent, and is
   *     only a warning if it is unusable. It is loaded as soon as it is usable
   * @param issuers the CAs whose CRLs are accepted
   * @throws IOException if a required file is unusable
   */
  ReloadingCrls(Path file, boolean isRequired, List<X509Certificate> issuers) throws IOException {
    this.file = file;
    this.issuers = issuers;
    lists =
        new ReloadingValue<>(
            List.of(file),
            () -> isRequired ? RevocationLists.read(file, issuers) : RevocationLists.NONE);
    if (!isRequired) {
      var unused =
          lists.reloadIfChanged(/* isForced= */ true, () -> reload(issuers), this::logError);
    }
  }

  RevocationLists lists() {
    return lists.get();
  }

  /** Reloads if the file or the issuers changed, and returns whether new CRLs are in force. */
  synchronized boolean reloadIfChanged(List<X509Certificate> currentIssuers) {
    logIfOverdue();
    if (!lists.reloadIfChanged(
        !currentIssuers.equals(issuers) || lists.error().isPresent(),
        () -> reload(currentIssuers),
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
        file,
        lists().revokedCount(),
        lists().nextUpdate());
    return true;
  }

  private RevocationLists reload(List<X509Certificate> trusted) throws IOException {
    if (lists().isEmpty() && !Files.exists(file)) {
      return RevocationLists.NONE;
    }
    RevocationLists loaded = RevocationLists.read(file, trusted);
    Optional<String> rollback = loaded.findRollback(lists(), trusted);
    if (rollback.isPresent()) {
      throw new IOException(file + ": " + rollback.get());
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
    return "the CRL file beside the CA's file cannot be used, so revoked certificates are accepted: "
        + error
        + "; replace the file with the CA's current CRL, or delete it if the CA has none";
  }

  @GuardedBy("this") private void logIfOverdue() {
    if (!isOverdueLogged && isOverdue()) {
      isOverdueLogged = true;
      LOG.warn("event=tls_revocations_overdue {}", overdueMessage());
    }
  }

  private boolean isOverdue() {
    return Instant.now().isAfter(lists().nextUpdate());
  }

  private String overdueMessage() {
    return String.format(
        "the CRL in %s was due for an update on %s; it stays in force, but certificates"
            + " revoked after it was issued are still accepted (expected the CA's latest CRL)",
        file, lists().nextUpdate());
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
      warnings.add(overdueMessage());
    }
    if (lists().isRevoked(localCertificate)) {
      warnings.add(
          "this node's certificate is revoked, so other nodes reject it (expected a new"
              + " certificate: bindery cert renew)");
    }
    return warnings;
  }
}
