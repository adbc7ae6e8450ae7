package bindery.cli.cert;

import bindery.base.PlainName;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.CertificatePrincipal;
import bindery.tls.NoPrincipalException;
import bindery.tls.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the certificates of a CA directory current: it issues the missing ones, and renews those
 * that expire soon or lack a requested host or source.
 *
 * <p>A renewal keeps the hosts and sources that were not requested, because a client may still use
 * them. A revoked name gets no certificate. Not thread-safe.
 */
public final class CertificateKeeper {
  public static final String DIRECTORY_DEFAULT = "bindery-ca";

  /** A node warns 30 days before its certificate expires, so a monthly run prevents the warning. */
  public static final int RENEWAL_DAYS = 60;

  /**
   * A certificate that must exist.
   *
   * @param addresses for a node, the hosts that clients connect to besides its name
   */
  public record Request(CertificatePrincipal principal, List<String> addresses) {}

  /**
   * A file of the CA directory.
   *
   * @param issued a time in the past that changes when the file does
   */
  public record Pem(String text, Instant issued) {}

  private final CaDirectory directory;
  private final CertificateAuthority ca;
  private final X509CRL crl;
  private final Consumer<String> log;

  private CertificateKeeper(
      CaDirectory directory, CertificateAuthority ca, X509CRL crl, Consumer<String> log) {
    this.directory = directory;
    this.ca = ca;
    this.crl = crl;
    this.log = log;
  }

  public static boolean hasCa(Path directory) {
    return new CaDirectory(directory).contains(CaDirectory.CA);
  }

  /** Returns whether a certificate can have this name. */
  public static boolean isName(String text) {
    return PlainName.matches(text) && !CaDirectory.isReserved(text);
  }

  /** Returns whether a certificate can be valid for this DNS name or IP address. */
  public static boolean isHost(String text) {
    return CertificateNames.isHost(text);
  }

  /**
   * Loads the cluster's CA, or creates it.
   *
   * @param log receives a line for each change to the directory
   * @throws CommandException if the CA is another cluster's, has expired, or lacks its CRL
   */
  public static CertificateKeeper open(Path path, String cluster, Consumer<String> log)
      throws CommandException, IOException {
    CaDirectory directory = new CaDirectory(path);
    if (!hasCa(path)) {
      Instant expiry = directory.createCa(cluster, inDays(CertArguments.CA_DAYS_DEFAULT)).expiry();
      log.accept(
          "created the CA of cluster %s in %s, valid until %s".formatted(cluster, path, expiry));
    }
    CertificateAuthority ca = directory.loadCa();
    if (!ca.cluster().equals(cluster)) {
      throw error(
          "%s: has the CA of cluster %s (expected %s); correct the cluster's name, or use another directory"
              .formatted(path, ca.cluster(), cluster));
    }
    if (ca.expiry().isBefore(Instant.now())) {
      throw error(
          "%s: the CA expired on %s; replace it (see docs/reference/secure.md#replace-the-ca)"
              .formatted(path, ca.expiry()));
    }
    Optional<X509CRL> crl = directory.readCrl();
    if (crl.isEmpty()) {
      throw error(
          directory.crlFile()
              + ": no such file (expected the list of revoked certificates); copy it back from"
              + " /etc/bindery/tls of a node");
    }
    return new CertificateKeeper(directory, ca, crl.get(), log);
  }

  private static Instant inDays(int days) {
    return Instant.now().plus(Duration.ofDays(days));
  }

  private static CommandException error(String message) {
    return new CommandException(ExitCode.ERROR, message);
  }

  public boolean contains(String name) {
    return Files.exists(directory.certificateFile(name));
  }

  /** Returns whether the name has ever had a certificate here, also if its files were removed. */
  public boolean hasIssued(String name) throws IOException {
    return !directory.issued(name).isEmpty();
  }

  /** Returns whether the name's latest certificate is revoked, also if its files were removed. */
  public boolean isRevoked(String name) throws IOException {
    return directory.issued(name).stream().limit(1).anyMatch(crl::isRevoked);
  }

  /** Returns the holders of the certificates that are neither revoked nor expired, by name. */
  public List<CertificatePrincipal> validPrincipals() throws IOException {
    List<CertificatePrincipal> principals = new ArrayList<>();
    for (String name : directory.names()) {
      if (!isRevoked(name) && expiry(name).isAfter(Instant.now())) {
        findPrincipal(name).filter(each -> each.name().equals(name)).ifPresent(principals::add);
      }
    }
    return principals;
  }

  private Optional<CertificatePrincipal> findPrincipal(String name) throws IOException {
    try {
      return Optional.of(CertificatePrincipal.of(directory.certificate(name), ca.cluster()));
    } catch (NoPrincipalException e) {
      return Optional.empty();
    }
  }

  public Instant expiry(String name) throws IOException {
    return directory.certificate(name).getNotAfter().toInstant();
  }

  public Instant caExpiry() {
    return ca.expiry();
  }

  public static boolean isDue(Instant expiry) {
    return expiry.isBefore(inDays(RENEWAL_DAYS));
  }

  /** Throws if the name's certificate is another holder's, or another CA has issued it. */
  public void check(CertificatePrincipal principal) throws CommandException, IOException {
    String name = principal.name();
    if (!contains(name)) {
      return;
    }
    if (!directory.isIssuerOf(name)) {
      throw error(
          "%s: issued by another CA (expected a certificate from %s); move it and its key away"
              .formatted(
                  directory.certificateFile(name), directory.certificateFile(CaDirectory.CA)));
    }
    Optional<CertificatePrincipal> holder = findPrincipal(name);
    if (holder.filter(h -> h.role() == principal.role() && h.name().equals(name)).isEmpty()) {
      throw error(
          "%s: is the certificate of %s (expected %s); choose another name for the new certificate"
              .formatted(
                  directory.certificateFile(name),
                  holder.map(CertificatePrincipal::toString).orElse("another cluster"),
                  principal));
    }
  }

  /** Issues or renews the certificate if necessary. The request must have passed {@link #check}. */
  public void ensure(Request request) throws IOException {
    CertificatePrincipal principal = request.principal();
    String name = principal.name();
    if (isRevoked(name)) {
      return;
    }
    List<String> hosts =
        principal.role() == Role.NODE
            ? CertificateNames.hostsOfNode(name, request.addresses())
            : List.of();
    CertificateNames names = new CertificateNames(name, hosts, principal.uris(ca.cluster()));
    boolean exists = contains(name);
    if (exists) {
      names = names.with(CertificateNames.of(directory.certificate(name)));
      if (isCurrent(name, names)) {
        return;
      }
    }
    directory.write(
        name, ca.sign(names, CertArguments.notBefore(), inDays(CertArguments.DAYS_DEFAULT)));
    log.accept(
        "%s certificate for %s, valid until %s"
            .formatted(exists ? "renewed the" : "issued a", principal, expiry(name)));
  }

  private boolean isCurrent(String name, CertificateNames names) throws IOException {
    if (!Files.exists(directory.keyFile(name))) {
      return false;
    }
    X509Certificate certificate = directory.read(name).certificate();
    boolean canBeExtended = expiry(name).isBefore(ca.expiry());
    return CertificateAuthority.hasNames(certificate, names)
        && !(canBeExtended && isDue(expiry(name)));
  }

  public Pem caCertificate() throws IOException {
    return certificate(CaDirectory.CA);
  }

  public Pem certificate(String name) throws IOException {
    return new Pem(Files.readString(directory.certificateFile(name)), notBefore(name));
  }

  public Pem key(String name) throws IOException {
    return new Pem(Files.readString(directory.keyFile(name)), notBefore(name));
  }

  public Pem crl() throws IOException {
    return new Pem(
        Files.readString(directory.crlFile()),
        crl.getThisUpdate().toInstant().minus(CertArguments.BACKDATE));
  }

  private Instant notBefore(String name) throws IOException {
    return directory.certificate(name).getNotBefore().toInstant();
  }
}
