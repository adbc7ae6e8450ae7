package bindery.cli.cert;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.CertificatePrincipal;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;

/** Issues a certificate from the CA and writes it with its key to the CA directory. */
final class CertificateIssuer {
  private CertificateIssuer() {}

  /** The cluster and formatted expiry time of a new certificate. */
  record Issued(String cluster, String notAfter) {}

  /**
   * Issues a principal's first certificate, writes the files under its name and prints their paths.
   *
   * @param hosts the server's host names; empty for a client
   * @throws CommandException if the files already exist or there is no CA
   */
  static Issued issue(
      CaDirectory directory,
      CertificatePrincipal principal,
      List<String> hosts,
      Instant notAfter,
      PrintWriter out)
      throws CommandException, IOException {
    CertificateAuthority ca = directory.loadCa();
    checkNotExists(directory, principal.name());
    CertificateAndKey credentials =
        ca.sign(
            new CertificateNames(principal.name(), hosts, principal.uris(ca.cluster())),
            CertArguments.notBefore(),
            notAfter);
    write(directory, principal.name(), credentials, out);
    return new Issued(ca.cluster(), CaDirectory.formatExpiry(credentials.certificate()));
  }

  private static void checkNotExists(CaDirectory directory, String name) throws CommandException {
    if (directory.contains(name)) {
      throw new CommandException(
          ExitCode.ERROR,
          directory.certificateFile(name)
              + ": already exists (expected another name); to renew it, run bindery cert renew "
              + name
              + "; to change its addresses or role, first move this file and its key away");
    }
  }

  static void write(
      CaDirectory directory, String name, CertificateAndKey credentials, PrintWriter out)
      throws IOException {
    directory.write(name, credentials);
    out.println(directory.certificateFile(name));
    out.println(directory.keyFile(name));
    out.flush();
  }
}
