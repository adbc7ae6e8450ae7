package bindery.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds one endpoint's TLS certificate, key, CAs and CRLs, and reloads them when their files
 * change. If the files name no CRL, the {@linkplain TlsFiles#crlOrDefault default} is used whenever
 * it fits the CA.
 *
 * <p>A client's handshakes check for changes at most once a second. A node's handshakes never do,
 * because a slow disk would block its event loops; the node calls {@link #reloadIfChanged}
 * periodically. Unusable files are logged, and the previous contents stay in force. Open
 * connections are unaffected unless the peer's certificate is revoked; see {@link
 * #addRevocationListener}. Thread-safe, and needs no closing.
 *
 * <p>gRPC, Ratis and Netty all use the JDK's TLS, which validates every chain. This one class can
 * then reload the certificates of all ports. OpenSSL needs less CPU time, but caches keys by alias
 * and would keep presenting a replaced certificate.
 */
public final class ReloadingTls {
  /** How long before a certificate's expiry the warnings start. */
  public static final Duration WARN_BEFORE = Duration.ofDays(30);

  private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);
  private static final long CHECK_INTERVAL_NANOS = 1_000_000_000;

  private final TlsFiles files;
  private final CertificateNameVerifier localVerifier;
  private final List<CertificateUsage> usages;
  private final boolean isPolled;
  private final ReloadingKeySelector keyManager;
  private final ReloadingCrls revocations;
  private final List<Runnable> revocationListeners = new CopyOnWriteArrayList<>();
  private final ReloadingValue<TlsMaterial> material;
  private final AtomicLong crlReloadCount = new AtomicLong();
  private volatile long lastCheckNanos = System.nanoTime();

  @GuardedBy("this") private boolean isInvalidLogged;

  @GuardedBy("this") private Optional<String> loggedUsageWarning = Optional.empty();

  private ReloadingTls(
      TlsFiles files,
      CertificateNameVerifier localVerifier,
      ValidityPolicy validity,
      List<CertificateUsage> usages,
      boolean isPolled)
      throws IOException {
    this.files = files;
    this.usages = usages;
    this.isPolled = isPolled;
    this.localVerifier = localVerifier;
    material =
        new ReloadingValue<>(
            List.of(files.ca(), files.certificate(), files.key()),
            () -> read(files, localVerifier, validity));
    revocations =
        new ReloadingCrls(files.crlOrDefault(), files.crl().isPresent(), material.get().issuers());
    keyManager = new ReloadingKeySelector(this, material.get());
  }

  /**
   * Reads a client's files.
   *
   * @throws IOException for the first of the {@link TlsFiles#problems}
   */
  public static ReloadingTls open(TlsFiles files) throws IOException {
    return open(files, CertificateNameVerifier.ANY, ValidityPolicy.REJECT);
  }

  /**
   * Reads a client's files.
   *
   * @param localVerifier verifies the local certificate, now and at each reload
   */
  public static ReloadingTls open(
      TlsFiles files, CertificateNameVerifier localVerifier, ValidityPolicy validity)
      throws IOException {
    return new ReloadingTls(
        files, localVerifier, validity, List.of(CertificateUsage.CLIENT), /* isPolled= */ false);
  }

  /**
   * Reads the files of a node, which is both a server and a client of the other members. Only
   * {@link #reloadIfChanged} reads them again.
   */
  public static ReloadingTls openForNode(
      TlsFiles files, CertificateNameVerifier localVerifier, ValidityPolicy validity)
      throws IOException {
    return new ReloadingTls(
        files, localVerifier, validity, List.of(CertificateUsage.values()), /* isPolled= */ true);
  }

  private static TlsMaterial read(
      TlsFiles files, CertificateNameVerifier localVerifier, ValidityPolicy validity)
      throws IOException {
    TlsMaterial material = files.read(validity);
    try {
      localVerifier.check(material.certificate(), "");
    } catch (CertificateException e) {
      throw new IOException(files.certificate() + ": " + e.getMessage(), e);
    }
    return material;
  }

  public TlsFiles files() {
    return files;
  }

  public X509Certificate certificate() {
    return material.get().certificate();
  }

  /** Returns the earliest expiry in the local certificate chain. */
  public Instant expiry() {
    return material.get().expiry();
  }

  /** Returns the expiry of the CA that signed the local chain. */
  public Instant caExpiry() {
    return material.get().caExpiry();
  }

  /** Returns when the next CRL is due; {@link Instant#MAX} if none is. */
  public Instant crlNextUpdate() {
    return revocations.lists().nextUpdate();
  }

  /** Returns how often a changed CRL has come into force. */
  public long crlReloadCount() {
    return crlReloadCount.get();
  }

  TlsMaterial material() {
    return material.get();
  }

  public void checkRevoked(Certificate... chain) throws CertificateException {
    for (Certificate certificate : chain) {
      if (revocations.lists().isRevoked(certificate)) {
        throw TrustDiagnoser.revokedError((X509Certificate) certificate);
      }
    }
  }

  /**
   * Returns the reason if the peer's certificate is now revoked. Call it after a handshake too,
   * because session resumption verifies nothing.
   */
  public Optional<String> revocationReason(SSLSession session) {
    try {
      checkRevoked(session.getPeerCertificates());
      return Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty(); // no certificate was presented yet
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Registers a listener that closes revoked connections after a CRL reload. It must not block, and
   * can run on several threads at once. It must check each connection on that connection's event
   * loop, because {@code SSLEngine.getSession} waits for the lock that a handshake holds.
   */
  public void addRevocationListener(Runnable listener) {
    revocationListeners.add(listener);
  }

  public X509ExtendedKeyManager keyManager() {
    return keyManager;
  }

  /** Returns a trust manager that verifies the peer against the CAs and then with {@code names}. */
  public X509ExtendedTrustManager trustManager(
      CertificateNameVerifier names, CertificateRejectionListener rejectionListener) {
    return new ReloadingTrustVerifier(this, false, names, rejectionListener);
  }

  /**
   * Returns a trust manager for clients that also verifies the host name (RFC 2818), and logs
   * nothing. The SSLEngine must enable endpoint identification, as gRPC does.
   */
  public X509ExtendedTrustManager hostVerifyingTrustManager() {
    return new ReloadingTrustVerifier(
        this, true, CertificateNameVerifier.ANY, (peerAddress, reason) -> {});
  }

  /** Calls {@link #reloadIfChanged} unless it ran within the last second, or this is a node. */
  public void reloadIfDue() {
    if (!isPolled && System.nanoTime() - lastCheckNanos >= CHECK_INTERVAL_NANOS) {
      reloadIfChanged();
    }
  }

  /** Reloads the files that have changed, and then calls the listeners if the CRL is new. */
  public void reloadIfChanged() {
    // Outside the lock, for which a client's handshake waits while it holds its engine's lock.
    if (reloadChangedFiles()) {
      revocationListeners.forEach(Runnable::run);
    }
  }

  /** Returns whether a new CRL is in force. */
  private synchronized boolean reloadChangedFiles() {
    lastCheckNanos = System.nanoTime();
    if (material.reloadIfChanged(/* isForced= */ false, this::reload, this::logError)) {
      TlsMaterial loaded = material.get();
      LOG.info(
          "event=tls_reloaded cert={} subject=\"{}\" number={} until={} authorities={}"
              + " loaded the changed TLS files, which new connections now use (number is the"
              + " certificate's serial number, until its expiry, authorities the number of"
              + " trusted CAs)",
          files.certificate(),
          loaded.certificate().getSubjectX500Principal().getName(),
          loaded.certificate().getSerialNumber().toString(16),
          loaded.expiry(),
          loaded.caCertificates().size());
    }
    boolean isCrlNew = revocations.reloadIfChanged(material.get().issuers());
    if (isCrlNew) {
      crlReloadCount.incrementAndGet();
    }
    logValidityChange();
    return isCrlNew;
  }

  /**
   * Logs once that the certificate is outside its validity period, and once that this is over. Also
   * logs each new {@link #usageWarning}.
   */
  public synchronized void logValidityChange() {
    Optional<String> usageWarning = usageWarning();
    if (usageWarning.isPresent() && !usageWarning.equals(loggedUsageWarning)) {
      LOG.warn("event=tls_usage_missing {}", usageWarning.get());
    }
    loggedUsageWarning = usageWarning;
    try {
      TrustDiagnoser.checkValidity(material.get().keyPair().chain());
      if (isInvalidLogged) {
        LOG.info(
            "event=tls_certificate_valid cert={} the certificate is now valid",
            files.certificate());
      }
      isInvalidLogged = false;
    } catch (CertificateException e) {
      if (!isInvalidLogged) {
        LOG.warn(
            "event=tls_certificate_invalid cert={} {}; new TLS connections fail until the clock"
                + " or the file is corrected; no restart is needed",
            files.certificate(),
            e.getMessage());
      }
      isInvalidLogged = true;
    }
  }

  private TlsMaterial reload() throws IOException {
    // A refused file is read again at each check, so it is loaded as soon as it becomes valid.
    TlsMaterial loaded = read(files, localVerifier, ValidityPolicy.REJECT);
    // Open connections would hide a lost usage until the next restart. But keeping the previous
    // certificate helps only with a usage for which it is still valid.
    for (CertificateUsage usage : usages) {
      Optional<String> problem = findUsageProblem(loaded, usage);
      if (problem.isPresent() && usage.findRejection(material.get()).isEmpty()) {
        throw new IOException(problem.get());
      }
    }
    keyManager.use(loaded);
    return loaded;
  }

  /** Returns a warning if the certificate in use lacks a usage that this program needs. */
  public Optional<String> usageWarning() {
    TlsMaterial current = material.get();
    Instant now = Instant.now();
    if (now.isBefore(current.notBefore()) || now.isAfter(current.expiry())) {
      return Optional.empty(); // the dates have their own warnings
    }
    return usages.stream().flatMap(usage -> findUsageProblem(current, usage).stream()).findFirst();
  }

  private Optional<String> findUsageProblem(TlsMaterial candidate, CertificateUsage usage) {
    return usage.findRejection(candidate).map(reason -> describeUsageProblem(usage, reason));
  }

  private String describeUsageProblem(CertificateUsage usage, String reason) {
    return String.format(
        "%s is not valid for %s, so peers reject it: %s (expected a certificate for %s: have your"
            + " CA issue one, as in docs/reference/secure.md#use-your-own-ca)",
        files.certificate(),
        usage.extendedKeyUsage(),
        reason,
        usages.stream()
            .map(CertificateUsage::extendedKeyUsage)
            .collect(Collectors.joining(" and ")));
  }

  private void logError(String error) {
    LOG.error(
        "event=tls_files_refused cannot reload the TLS files; still using the previous"
            + " certificate, valid until {}: {}; fix the files before that certificate expires",
        expiry(),
        error);
  }

  /** Returns a warning if the CRL is unusable or overdue, and if it lists the local certificate. */
  public List<String> crlWarnings() {
    return revocations.warnings(certificate());
  }

  /**
   * Returns the current warnings: unusable files, revocation, an overdue CRL, a missing usage or
   * validity dates.
   */
  public List<String> warnings() {
    TlsMaterial current = material.get();
    List<String> warnings = crlWarnings();
    if (Instant.now().isBefore(current.notBefore())) {
      warnings.add(
          "%s is not valid before %s: new connections fail (check this host's clock)"
              .formatted(files.certificate(), current.notBefore()));
    }
    usageWarning().ifPresent(warnings::add);
    Optional<String> reloadFailure = material.error();
    if (reloadFailure.isPresent()) {
      warnings.add(
          "the TLS files have changed but cannot be loaded; still using the previous certificate,"
              + " valid until "
              + current.expiry()
              + ": "
              + reloadFailure.get());
      return warnings;
    }
    addExpiryWarning(
        files.certificate(),
        current.expiry(),
        "a new certificate",
        "run bindery cert renew; no restart is needed",
        warnings);
    addExpiryWarning(
        files.ca(),
        current.caExpiry(),
        "a new CA",
        "follow the three steps in docs/reference/secure.md",
        warnings);
    return warnings;
  }

  private static void addExpiryWarning(
      Path file, Instant expiry, String expected, String remedy, List<String> warnings) {
    if (Instant.now().isAfter(expiry)) {
      warnings.add(
          "%s expired on %s: new connections are refused (expected %s: %s)"
              .formatted(file, expiry, expected, remedy));
    } else if (Instant.now().plus(WARN_BEFORE).isAfter(expiry)) {
      warnings.add(
          "%s expires on %s (expected %s before then: %s)"
              .formatted(file, expiry, expected, remedy));
    }
  }
}
