package bindery.cli.cert;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bindery cert ca}, which creates a cluster's CA and an empty CRL. */
@Command(
    name = "ca",
    description = {
      "Creates the CA of a cluster. Writes ca.key, and for all nodes and clients ca.crt and the CRL"
          + " ca.crl."
    },
    footer = {"", "Example: bindery cert ca --cluster edge-north"},
    mixinStandardHelpOptions = true)
final class CertCaCommand extends BaseCommand {

  @Mixin private CertArguments arguments = new CertArguments();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      required = true,
      description = "Name of the cluster, as in the `cluster` key of the node configuration.")
  private String cluster = "";

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      defaultValue = "" + CertArguments.CA_DAYS_DEFAULT,
      description =
          "Validity of the CA in days. Issued certificates expire no later than the CA. Default:"
              + " ${DEFAULT-VALUE}.")
  private int days = CertArguments.CA_DAYS_DEFAULT;

  @Override
  public Integer call() throws CommandException, IOException {
    String name = CertArguments.checkName("--cluster", cluster, commandLine());
    CaDirectory directory = arguments.caDirectory();
    var notAfter = CertArguments.notAfter(days, commandLine());
    if (directory.contains(CaDirectory.CA)) {
      CertificateAuthority existing = requireSame(directory, name);
      printPaths(directory);
      printMessage(
          "the CA of cluster %s already exists, valid until %s; nothing has changed"
              .formatted(name, existing.expiry()));
      return ExitCode.OK.number();
    }
    CertificateAuthority ca = directory.createCa(name, notAfter);
    printPaths(directory);
    printMessage(
        "created the CA of cluster "
            + name
            + ", valid until "
            + CaDirectory.formatExpiry(ca.credentials().certificate())
            + ". Copy "
            + directory.certificateFile(CaDirectory.CA).getFileName()
            + " to every node and client; keep the CA key here.");
    return ExitCode.OK.number();
  }

  /** Returns the existing CA, if it is valid and these arguments would have created it. */
  private CertificateAuthority requireSame(CaDirectory directory, String name)
      throws CommandException {
    CertificateAuthority ca = directory.loadCa();
    long existingDays = CertArguments.daysOf(ca.credentials().certificate());
    if (!ca.cluster().equals(name) || existingDays != days || ca.expiry().isBefore(Instant.now())) {
      throw new CommandException(
          ExitCode.ERROR,
          String.format(
              "%s: a CA already exists; replacing it would invalidate its certificates (expected"
                  + " another --dir). It has --cluster %s and --days %s, and is valid until %s",
              directory.path(), ca.cluster(), existingDays, ca.expiry()));
    }
    return ca;
  }

  private void printPaths(CaDirectory directory) {
    out().println(directory.certificateFile(CaDirectory.CA));
    out().println(directory.keyFile(CaDirectory.CA));
    out().println(directory.crlFile());
    out().flush();
  }
}
