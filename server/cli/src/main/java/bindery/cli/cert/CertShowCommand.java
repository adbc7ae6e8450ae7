package bindery.cli.cert;

import bindery.cli.print.FormatArguments;
import bindery.command.BaseCommand;
import bindery.command.ExitCode;
import bindery.tls.CertificateSubject;
import bindery.tls.PemFile;
import bindery.util.Plural;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import picocli.CommandLine.Mixin;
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

  @Mixin private FormatArguments output = new FormatArguments();

  @Override
  public Integer call() throws IOException {
    boolean allValid = true;
    for (Path file : files) {
      PemFile pem = PemFile.read(file);
      List<X509CRL> crls = pem.revocationLists();
      if (crls.isEmpty() || pem.hasCertificates()) {
        for (X509Certificate certificate : pem.certificates()) {
          allValid &= report(file, certificate);
        }
      }
      for (X509CRL crl : crls) {
        allValid &= report(file, crl);
      }
    }
    out().flush();
    return (allValid ? ExitCode.OK : ExitCode.UNHEALTHY).number();
  }

  /** Prints a certificate, and returns whether it is valid. */
  private boolean report(Path file, X509Certificate certificate) {
    boolean isValid =
        isValid(
            file, certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    switch (output.format()) {
      case table -> show(file, certificate);
      case json -> out().println(json(file, certificate).put("valid", isValid));
    }
    return isValid;
  }

  /** Prints a CRL, and returns whether it is valid. */
  private boolean report(Path file, X509CRL crl) {
    boolean isValid = isValid(file, crl.getThisUpdate().toInstant(), nextUpdate(crl));
    switch (output.format()) {
      case table -> show(file, crl);
      case json -> out().println(json(file, crl).put("valid", isValid));
    }
    return isValid;
  }

  private static ObjectNode json(Path file, X509Certificate certificate) {
    CertificateSubject details = CertificateSubject.of(certificate);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("file", file.toString()).put("kind", "certificate");
    json.put("subject", certificate.getSubjectX500Principal().getName());
    details.uris().forEach(json.putArray("uris")::add);
    details.hosts().forEach(json.putArray("hosts")::add);
    return json.put("number", certificate.getSerialNumber().toString(16))
        .put("from", certificate.getNotBefore().toInstant().toString())
        .put("until", CaDirectory.formatExpiry(certificate))
        .put("signed_by", certificate.getIssuerX500Principal().getName());
  }

  private static ObjectNode json(Path file, X509CRL crl) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("file", file.toString()).put("kind", "crl");
    ArrayNode revoked = json.putArray("revoked");
    for (X509CRLEntry entry : entries(crl)) {
      revoked
          .addObject()
          .put("number", entry.getSerialNumber().toString(16))
          .put("on", entry.getRevocationDate().toInstant().toString());
    }
    return json.put("from", crl.getThisUpdate().toInstant().toString())
        .put("until", crl.getNextUpdate() == null ? null : nextUpdate(crl).toString())
        .put("signed_by", crl.getIssuerX500Principal().getName());
  }

  private static List<X509CRLEntry> entries(X509CRL crl) {
    Set<? extends X509CRLEntry> entries = crl.getRevokedCertificates(); // null if empty
    List<X509CRLEntry> sorted = new ArrayList<>(entries == null ? Set.of() : entries);
    sorted.sort(Comparator.comparing(X509CRLEntry::getRevocationDate));
    return sorted;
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
    List<X509CRLEntry> revoked = entries(crl);
    out.printf("%s%n  revoked    %d certificates%n", file, revoked.size());
    for (X509CRLEntry entry : revoked) {
      out.printf(
          "  number     %s, on %s%n",
          entry.getSerialNumber().toString(16), entry.getRevocationDate().toInstant());
    }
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
