package bindery.cli.cert;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery cert client}, which issues a certificate for a client role. */
@Command(
    name = "client",
    description = {
      "Issues a certificate for a feeder, operator, viewer, relay or backup job. Writes NAME.crt and NAME.key.",
      "A feeder may feed the given sources and manage their links. An operator may do everything. A"
          + " viewer may read status and all leases. A relay may only use leasequery over TLS. The role backup may only save snapshots."
    },
    footer = {
      "",
      "Example: bindery cert client kea-1 --role feeder --source kea1",
      "         bindery cert client alice --role operator",
      "         bindery cert client edge-7 --role relay",
      "         bindery cert client backup-1 --role backup"
    },
    mixinStandardHelpOptions = true)
final class CertClientCommand extends BaseCommand {

  @Mixin private CertArguments arguments = new CertArguments();

  @Mixin private ValidityArguments validity = new ValidityArguments();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Name of the client, as shown in the nodes' logs.")
  private String client = "";

  @Option(
      names = "--role",
      paramLabel = "feeder|operator|viewer|relay|backup",
      required = true,
      description = "Role that sets the client's permissions.")
  private Role role = Role.VIEWER;

  @Option(
      names = "--source",
      paramLabel = "NAME",
      split = ",",
      description = "Source for which the feeder may send updates. Repeatable.")
  private List<String> sources = new ArrayList<>();

  @Override
  public Integer call() throws CommandException, IOException {
    String name = CertArguments.checkFileName(client, commandLine());
    if (role == Role.NODE) {
      throw usageError(
          "--role node (expected feeder, operator, viewer, relay or backup; for nodes: bindery cert node)");
    }
    if (role == Role.FEEDER && sources.isEmpty()) {
      throw usageError(
          "--role feeder: --source is missing (expected one for each source that the feeder may"
              + " feed)");
    }
    if (role != Role.FEEDER && !sources.isEmpty()) {
      throw usageError("--source is valid only for feeders (expected --role feeder)");
    }
    Set<String> sourceNames = new LinkedHashSet<>();
    for (String source : sources) {
      sourceNames.add(CertArguments.checkName("--source", source, commandLine()));
    }
    CertificatePrincipal principal = new CertificatePrincipal(role, name, sourceNames);
    CertificateIssuer.issue(arguments.caDirectory(), principal, List.of(), validity, commandLine())
        .ifPresent(
            issued ->
                printMessage(
                    String.format(
                        "issued a certificate for %s in cluster %s, valid until %s. Use it with --ca"
                            + " ca.crt --cert %s.crt --key %s.key, or set BINDERY_CA, BINDERY_CERT and"
                            + " BINDERY_KEY.",
                        principal, issued.cluster(), issued.notAfter(), name, name)));
    return ExitCode.OK.number();
  }
}
