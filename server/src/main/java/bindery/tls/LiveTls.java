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
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end's part in TLS as its files say it, also when they change while the program runs.
 *
 * <p>Each handshake looks whether they have changed, at most once a second, and so does whoever
 * calls {@link #look}. Files that cannot be used change nothing: what was read before stays in
 * force, and that is told. A connection that is open stays as it was made, unless the certificate
 * of its other end is revoked: whoever keeps connections is told when to look ({@link
 * #whenRevocationsChange}). Any thread; holds no file open and needs no closing.
 */
public final class LiveTls {
  /** From when on before its end a certificate is warned of. */
  public static final Duration WARN_BEFORE = Duration.ofDays(30);

  private static final Logger LOG = LoggerFactory.getLogger(LiveTls.class);
  private static final long LOOK_NANOS = 1_000_000_000;

  private final TlsFiles files;
  private final PeerNames own;
  private final LiveKeys keys;
  private final LiveRevocations revocations;
  private final List<Runnable> lookers = new CopyOnWriteArrayList<>();
  private final LastingFault fault = new LastingFault();
  private volatile TlsMaterial material;
  private volatile long lookedNanos = System.nanoTime();

  @GuardedBy("this") private String mark;

  private LiveTls(
      TlsFiles files,
      PeerNames own,
      String mark,
      TlsMaterial material,
      LiveRevocations revocations) {
    this.files = files;
    this.own = own;
    this.mark = mark;
    this.material = material;
    this.revocations = revocations;
    keys = new LiveKeys(this, material);
  }

  /**
   * Reads the files.
   *
   * @throws IOException as of {@link TlsFiles#problems}, the first of them
   */
  public static LiveTls open(TlsFiles files) throws IOException {
    return open(files, PeerNames.ANY);
  }

  /**
   * The same.
   *
   * @param own what the own certificate must name, now and whenever it is read again
   */
  public static LiveTls open(TlsFiles files, PeerNames own) throws IOException {
    String mark = mark(files);
    TlsMaterial material = read(files, own);
    return new LiveTls(
        files, own, mark, material, LiveRevocations.open(files.crl(), material.issuers()));
  }

  private static String mark(TlsFiles files) {
    return FileMark.of(files.ca(), files.certificate(), files.key());
  }

  private static TlsMaterial read(TlsFiles files, PeerNames own) throws IOException {
    TlsMaterial material = files.read();
    try {
      own.check(material.certificate(), "");
    } catch (CertificateException e) {
      throw new IOException(files.certificate() + ": " + e.getMessage(), e);
    }
    return material;
  }

  /** Where they are. */
  public TlsFiles files() {
    return files;
  }

  /** The own certificate that is in force. */
  public X509Certificate certificate() {
    return material.certificate();
  }

  /** When it ends, or one of those that vouch for it and stand behind it in its file. */
  public Instant until() {
    return material.until();
  }

  /** When the authority ends that vouches for them. */
  public Instant authorityUntil() {
    return material.authorityUntil();
  }

  /** When the list of revoked certificates was to be followed by a newer one; else far away. */
  public Instant revocationsUntil() {
    return revocations.lists().nextUpdate();
  }

  TlsMaterial material() {
    return material;
  }

  /**
   * Fails if one of the certificates that the other end has shown is revoked now.
   *
   * @throws CertificateException says which
   */
  public void checkRevoked(Certificate... chain) throws CertificateException {
    for (Certificate one : chain) {
      if (revocations.lists().hold(one)) {
        throw TrustFault.revoked((X509Certificate) one);
      }
    }
  }

  /**
   * Why an open connection has to end: what its other end has shown is revoked by now. Empty if it
   * is not. A handshake that takes up an earlier session judges nothing, so this is asked then too.
   */
  public Optional<String> revoked(SSLSession session) {
    try {
      checkRevoked(session.getPeerCertificates());
      return Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty(); // nothing was shown yet
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Has that done whenever another list of revoked certificates is in force: to end connections
   * that are open. It must not block.
   */
  public void whenRevocationsChange(Runnable look) {
    lookers.add(look);
  }

  /** Shows the own certificate to whoever asks for one. */
  public X509ExtendedKeyManager keys() {
    return keys;
  }

  /**
   * Judges the other end by the authorities, and by what its certificate must name.
   *
   * @param names called with each certificate that an authority vouches for
   * @param refusals told of each that is refused
   */
  public X509ExtendedTrustManager trust(PeerNames names, Refusals refusals) {
    return new LiveTrust(this, false, names, refusals);
  }

  /**
   * The same for who connects to a host, whose certificate must name it (RFC 2818); nothing is
   * logged. The engine must ask for that comparison, as gRPC has it do.
   */
  public X509ExtendedTrustManager trustOfHosts() {
    return new LiveTrust(this, true, PeerNames.ANY, (end, reason) -> {});
  }

  /** Does a {@link #look}, unless there was one within the last second. */
  public void lookIfDue() {
    if (System.nanoTime() - lookedNanos >= LOOK_NANOS) {
      look();
    }
  }

  /** Looks whether the files have changed, and puts in force what they say now. */
  public synchronized void look() {
    lookedNanos = System.nanoTime();
    lookAtOwn();
    if (revocations.look(material.issuers())) {
      lookers.forEach(Runnable::run);
    }
  }

  @GuardedBy("this") private void lookAtOwn() {
    String now = mark(files);
    if (now.equals(mark)) {
      fault.clear();
      return;
    }
    try {
      TlsMaterial read = read(files, own);
      keys.use(read);
      material = read;
      mark = now;
      fault.clear();
      LOG.info(
          "event=tls_reloaded cert={} subject=\"{}\" number={} until={} authorities={}",
          files.certificate(),
          read.certificate().getSubjectX500Principal().getName(),
          read.certificate().getSerialNumber().toString(16),
          read.until(),
          read.authorities().size());
    } catch (IOException | RuntimeException e) {
      String found = String.valueOf(e.getMessage());
      if (fault.isToBeLogged(found)) {
        LOG.error(
            "event=tls_files_refused the certificate until {} stays in force: {}",
            material.until(),
            found);
      }
    }
  }

  /** What to warn of now: files that cannot be used, what is revoked or too old, a near end. */
  public List<String> warnings() {
    TlsMaterial now = material;
    List<String> warnings = revocations.warnings(now.certificate());
    Optional<String> refused = fault.text();
    if (refused.isPresent()) {
      warnings.add(
          "the files of TLS have changed and cannot be used; the certificate until "
              + now.until()
              + " stays in force: "
              + refused.get());
      return warnings;
    }
    warn(
        files.certificate(),
        now.until(),
        "a new one",
        "bindery cert renew; it is read without a restart",
        warnings);
    warn(
        files.ca(),
        now.authorityUntil(),
        "another authority in its place",
        "in three steps, docs/secure.md",
        warnings);
    return warnings;
  }

  private static void warn(
      Path file, Instant until, String expected, String how, List<String> warnings) {
    if (Instant.now().isAfter(until)) {
      warnings.add(
          "%s expired on %s: new connections are refused (expected %s: %s)"
              .formatted(file, until, expected, how));
    } else if (Instant.now().plus(WARN_BEFORE).isAfter(until)) {
      warnings.add(
          "%s expires on %s (expected %s before that: %s)".formatted(file, until, expected, how));
    }
  }
}
