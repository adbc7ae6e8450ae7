package bindery.cli.cert;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.CertificatePrincipal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;

/** Issues a certificate from the CA and writes it with its key to the CA directory. */
final class CertificateIssuer {
  private CertificateIssuer() {}

  /** The cluster and formatted expiry time of a new certificate. */
  record Issued(String cluster, String notAfter) {}

  /**
   * Issues a principal's first certificate, writes the files under its name and prints their paths.
   * If the same request has been issued before, it only prints the paths and says so.
   *
   * @param hosts the server's host names; empty for a client
   * @return empty if nothing has changed
   * @throws CommandException if there is no CA, or the name has a different or unusable certificate
   */
  static Optional<Issued> issue(
      CaDirectory directory,
      CertificatePrincipal principal,
      List<String> hosts,
      ValidityArguments validity,
      CommandLine command)
      throws CommandException, IOException {
    Instant notAfter = validity.notAfter();
    CertificateAuthority ca = directory.loadCa();
    String name = principal.name();
    CertificateNames names = new CertificateNames(name, hosts, principal.uris(ca.cluster()));
    if (directory.contains(name)) {
      Optional<String> difference = findDifference(directory, ca, names, validity.days());
      if (difference.isPresent()) {
        throw new CommandException(
            ExitCode.ERROR,
            String.format(
                "%s: already exists, but %s (expected another name); to renew it, run bindery cert"
                    + " renew %s; to change its addresses or role, first move this file and its key"
                    + " away",
                directory.certificateFile(name), difference.get(), name));
      }
      printPaths(directory, name, command.getOut());
      command
          .getErr()
          .printf(
              "the certificate for %s already exists, valid until %s; nothing has changed%n",
              principal, CaDirectory.formatExpiry(directory.certificate(name)))
          .flush();
      return Optional.empty();
    }
    CertificateAndKey credentials = ca.sign(names, CertArguments.notBefore(), notAfter);
    write(directory, name, credentials, command.getOut());
    return Optional.of(
        new Issued(ca.cluster(), CaDirectory.formatExpiry(credentials.certificate())));
  }

  /** Returns why the existing files do not satisfy the request, or empty if they do. */
  private static Optional<String> findDifference(
      CaDirectory directory, CertificateAuthority ca, CertificateNames names, int days)
      throws IOException {
    String name = names.commonName();
    for (Path file : List.of(directory.certificateFile(name), directory.keyFile(name))) {
      if (!Files.exists(file)) {
        return Optional.of(file + " is missing");
      }
    }
    X509Certificate certificate = directory.read(name).certificate();
    Instant expiry = certificate.getNotAfter().toInstant();
    if (!directory.isIssuerOf(name)) {
      return Optional.of("another CA has issued it");
    }
    if (directory.isRevoked(name)) {
      return Optional.of("it is revoked");
    }
    if (expiry.isBefore(Instant.now())) {
      return Optional.of("it expired on " + expiry);
    }
    if (!CertificateAuthority.hasNames(certificate, names)) {
      return Optional.of("it has other addresses or sources, or another role");
    }
    long existingDays = CertArguments.daysOf(certificate);
    boolean isShortenedByCa = expiry.equals(ca.expiry()) && existingDays < days;
    return existingDays == days || isShortenedByCa
        ? Optional.empty()
        : Optional.of("it was issued with --days " + existingDays);
  }

  static void write(
      CaDirectory directory, String name, CertificateAndKey credentials, PrintWriter out)
      throws IOException {
    directory.write(name, credentials);
    printPaths(directory, name, out);
  }

  private static void printPaths(CaDirectory directory, String name, PrintWriter out) {
    out.println(directory.certificateFile(name));
    out.println(directory.keyFile(name));
    out.flush();
  }
}
