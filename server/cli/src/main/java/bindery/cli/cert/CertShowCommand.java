package bindery.cli.cert;

import bindery.base.Plural;
import bindery.command.BaseCommand;
import bindery.command.ExitCode;
import bindery.tls.CertificateSubject;
import bindery.tls.PemFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery cert show}, which prints and checks certificates and CRLs. */
@Command(
    name = "show",
    description = {
      "Shows the contents of certificates and CRLs.",
      "Exits with 3 if one is not valid now, or expires within the days given by --within."
    },
    footer = {"", "Example: bindery cert show /etc/bindery/tls/n1.crt --within 30"},
    mixinStandardHelpOptions = true)
final class CertShowCommand extends BaseCommand {

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "PEM files.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--within",
      paramLabel = "DAYS",
      defaultValue = "0",
      description = "Number of days for which each must remain valid. Default: ${DEFAULT-VALUE}.")
  private int withinDays;

  @Override
  public Integer call() throws IOException {
    boolean allValid = true;
    for (Path file : files) {
      PemFile pem = PemFile.read(file);
      List<X509CRL> crls = pem.revocationLists();
      if (crls.isEmpty() || pem.hasCertificates()) {
        for (X509Certificate certificate : pem.certificates()) {
          show(file, certificate);
          allValid &=
              isValid(
                  file,
                  certificate.getNotBefore().toInstant(),
                  certificate.getNotAfter().toInstant());
        }
      }
      for (X509CRL crl : crls) {
        show(file, crl);
        allValid &= isValid(file, crl.getThisUpdate().toInstant(), nextUpdate(crl));
      }
    }
    out().flush();
    return (allValid ? ExitCode.OK : ExitCode.UNHEALTHY).number();
  }

  private void show(Path file, X509Certificate certificate) {
    CertificateSubject details = CertificateSubject.of(certificate);
    out()
        .printf(
            """
            %s
              subject    %s
              in cluster %s
              hosts      %s
              number     %s
              from       %s
              until      %s
              signed by  %s
            """,
            file,
            certificate.getSubjectX500Principal().getName(),
            details.uris().isEmpty() ? "-" : String.join(", ", details.uris()),
            details.hosts().isEmpty() ? "-" : String.join(", ", details.hosts()),
            certificate.getSerialNumber().toString(16),
            certificate.getNotBefore().toInstant(),
            certificate.getNotAfter().toInstant(),
            certificate.getIssuerX500Principal().getName());
  }

  private void show(Path file, X509CRL crl) {
    PrintWriter out = out();
    Set<? extends X509CRLEntry> entries = crl.getRevokedCertificates(); // null if empty
    List<X509CRLEntry> revoked = entries == null ? List.of() : List.copyOf(entries);
    out.printf("%s%n  revoked    %d certificates%n", file, revoked.size());
    revoked.stream()
        .sorted(Comparator.comparing(X509CRLEntry::getRevocationDate))
        .forEach(
            entry ->
                out.printf(
                    "  number     %s, on %s%n",
                    entry.getSerialNumber().toString(16), entry.getRevocationDate().toInstant()));
    out.printf(
        """
          from       %s
          until      %s
          signed by  %s
        """,
        crl.getThisUpdate().toInstant(),
        crl.getNextUpdate() == null ? "-" : nextUpdate(crl),
        crl.getIssuerX500Principal().getName());
  }

  private static Instant nextUpdate(X509CRL crl) {
    return crl.getNextUpdate() == null ? Instant.MAX : crl.getNextUpdate().toInstant();
  }

  private boolean isValid(Path file, Instant from, Instant until) {
    Instant now = Instant.now();
    if (!now.isBefore(from) && !now.plus(Duration.ofDays(withinDays)).isAfter(until)) {
      return true;
    }
    printMessage(
        "Warning: "
            + file
            + ": valid from "
            + from
            + " until "
            + until
            + " (expected to be valid now"
            + (withinDays > 0 ? " and for the next " + Plural.of(withinDays, "day") : "")
            + ")");
    return false;
  }
}
