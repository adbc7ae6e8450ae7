package bindery.cli.cert;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code bindery cert ca}, which creates a cluster's CA and an empty CRL. */
@Command(
    name = "ca",
    description = {
      "Makes the authority of a cluster: ca.crt, which every end gets, ca.key, and ca.crl, its list of"
          + " revoked certificates, which every node gets."
    },
    footer = {"", "Example: bindery cert ca --cluster edge-north"},
    mixinStandardHelpOptions = true)
final class CertCaCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private CertArguments arguments = new CertArguments();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      required = true,
      description = "The cluster's name, as `cluster` in the configuration of its nodes.")
  private String cluster = "";

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      defaultValue = "3650",
      description =
          "How long it is valid; nothing that it signs is valid for longer. Default:"
              + " ${DEFAULT-VALUE}.")
  private int days = 3_650;

  @Override
  public Integer call() throws CommandException, IOException {
    String name = CertArguments.checkName("--cluster", cluster, spec.commandLine());
    CaDirectory directory = arguments.caDirectory();
    var notAfter = CertArguments.notAfter(days, spec.commandLine());
    if (directory.contains(CaDirectory.CA)) {
      throw new CommandException(
          ExitCode.ERROR,
          directory.path()
              + ": there is an authority already, which is not replaced: what it signed would be"
              + " refused (expected another --dir)");
    }
    CertificateAuthority ca =
        CertificateAuthority.create(name, CertArguments.notBefore(), notAfter);
    directory.write(CaDirectory.CA, ca.credentials());
    directory.write(ca.signCrl(Optional.empty(), List.of(), Instant.now(), ca.expiry()));
    PrintWriter out = spec.commandLine().getOut();
    out.println(directory.certificateFile(CaDirectory.CA));
    out.println(directory.keyFile(CaDirectory.CA));
    out.println(directory.crlFile());
    out.flush();
    PrintWriter err = spec.commandLine().getErr();
    err.println(
        "the authority of cluster "
            + name
            + ", until "
            + CaDirectory.formatExpiry(ca.credentials().certificate())
            + ". Every node and client gets "
            + directory.certificateFile(CaDirectory.CA).getFileName()
            + "; its key stays here.");
    err.flush();
    return ExitCode.OK.number();
  }
}
