package bindery.cli.cert;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.util.Plural;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery cert revoke}, which adds certificates to the CA's CRL. */
@Command(
    name = "revoke",
    description = {
      "Revokes all certificates issued so far for the given names, by adding them to the"
          + " local CRL file, ca.crl. Nodes that have a copy of this file refuse them and close"
          + " their connections, without a restart. Clients with a copy refuse a revoked node."
          + " Certificates issued later are not affected."
    },
    footer = {
      "",
      "Example: bindery cert revoke n3",
      "         bindery cert revoke 5d51e05ec9fc10a0e48cd7cbf3b9441d"
    },
    mixinStandardHelpOptions = true)
final class CertRevokeCommand extends BaseCommand {
  // Long enough that a mistyped name is not taken for a serial number.
  private static final Pattern SERIAL = Pattern.compile("[0-9A-Fa-f]{16,40}");

  @Mixin private CertArguments arguments = new CertArguments();

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME",
      description =
          "Name of the certificate, or its serial number as shown by `bindery cert show` and in the"
              + " nodes' logs.")
  private List<String> names = new ArrayList<>();

  @Override
  public Integer call() throws CommandException, IOException {
    CaDirectory directory = arguments.caDirectory();
    CertificateAuthority ca = directory.loadCa();
    Map<String, Set<BigInteger>> serialsByName = new LinkedHashMap<>();
    for (String name : names) {
      serialsByName.put(name, findSerials(directory, name));
    }
    Optional<X509CRL> previousCrl = directory.readCrl();
    // The CRL expires with the CA, so that operators need to distribute it only after a revocation.
    directory.write(
        ca.signCrl(
            previousCrl,
            serialsByName.values().stream().flatMap(Set::stream).toList(),
            Instant.now(),
            ca.expiry()));
    out().println(directory.crlFile());
    out().flush();
    if (previousCrl.isEmpty()) {
      printMessage(
          "Warning: "
              + directory.crlFile()
              + " did not exist, so a new CRL was created. If you revoked certificates before,"
              + " revoke them again.");
    }
    serialsByName.forEach(
        (name, serials) -> {
          long alreadyRevoked =
              serials.stream()
                  .filter(
                      serial ->
                          previousCrl.isPresent()
                              && previousCrl.get().getRevokedCertificate(serial) != null)
                  .count();
          printMessage(
              name
                  + ": "
                  + (alreadyRevoked == serials.size()
                      ? "already revoked"
                      : "revoked " + Plural.of(serials.size() - alreadyRevoked, "certificate")));
        });
    printMessage(
        "Copy "
            + directory.crlFile().getFileName()
            + " to every node, beside its ca.crt or to the path in tls.crl. If you revoked a node, also copy it to the clients; see docs/reference/secure.md#revoke-a-certificate");
    return ExitCode.OK.number();
  }

  private Set<BigInteger> findSerials(CaDirectory directory, String name)
      throws CommandException, IOException {
    List<X509Certificate> issued =
        directory.issued(CertArguments.checkFileName(name, commandLine()));
    if (!issued.isEmpty()) {
      return issued.stream().map(X509Certificate::getSerialNumber).collect(Collectors.toSet());
    }
    if (SERIAL.matcher(name).matches()) {
      return Set.of(new BigInteger(name, 16));
    }
    throw new CommandException(
        ExitCode.ERROR,
        directory.certificateFile(name)
            + ": no such certificate (expected one of "
            + directory.names()
            + ", or a serial number of 16 to 40 hexadecimal digits)");
  }
}
