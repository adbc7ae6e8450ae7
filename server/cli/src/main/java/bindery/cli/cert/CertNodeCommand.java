package bindery.cli.cert;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery cert node}, which issues a certificate for a cluster member. */
@Command(
    name = "node",
    description = {
      "Issues a certificate for a node. Writes NAME.crt and NAME.key. The certificate identifies"
          + " the node to other members, and is valid for the hosts NAME, localhost and each"
          + " --address."
    },
    footer = {"", "Example: bindery cert node n1 --address 10.0.0.1 --address n1.example.net"},
    mixinStandardHelpOptions = true)
final class CertNodeCommand extends BaseCommand {

  @Mixin private CertArguments arguments = new CertArguments();

  @Mixin private ValidityArguments validity = new ValidityArguments();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Name of the node, as in the `node` key of its configuration.")
  private String node = "";

  @Option(
      names = "--address",
      paramLabel = "HOST",
      split = ",",
      description = "IP address or host name that clients connect to, without a port. Repeatable.")
  private List<String> addresses = new ArrayList<>();

  @Override
  public Integer call() throws CommandException, IOException {
    String name = CertArguments.checkFileName(node, commandLine());
    for (String address : addresses) {
      if (!CertificateNames.isHost(address)) {
        throw usageError(
            "--address \""
                + address
                + "\" (expected a name or an address without a port or brackets, such as"
                + " 10.0.0.1)");
      }
    }
    CertificateIssuer.issue(
            arguments.caDirectory(),
            new CertificatePrincipal(Role.NODE, name, Set.of()),
            CertificateNames.hostsOfNode(name, addresses),
            validity,
            commandLine())
        .ifPresent(issued -> printNextSteps(name, issued));
    return ExitCode.OK.number();
  }

  private void printNextSteps(String name, CertificateIssuer.Issued issued) {
    PrintWriter err = err();
    err.printf(
"""
issued a certificate for node %s of cluster %s, valid until %s. Copy both files, ca.crt and ca.crl to the node, and add this to its configuration:
tls:
  ca: /etc/bindery/tls/ca.crt
  cert: /etc/bindery/tls/%s.crt
  key: /etc/bindery/tls/%s.key
  crl: /etc/bindery/tls/ca.crl
""",
        name, issued.cluster(), issued.notAfter(), name, name);
    err.flush();
  }
}
