package bindery.cli.hosts;

import bindery.base.DurableFiles;
import bindery.cli.cert.CertificateKeeper;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery hosts}, which writes an archive for each host of a cluster. */
@Command(
    name = "hosts",
    description = {
      "Writes the certificates and configuration of each host from one description of the cluster."
          + " It connects to no host, and starts nothing.",
      "It creates the CA and the missing certificates, and renews those that expire within "
          + CertificateKeeper.RENEWAL_DAYS
          + " days. It writes a tar archive for each host to "
          + ArchiveDirectory.NAME
          + " beside FILE, and lists the changed archives with their steps. You can repeat it at"
          + " any time. See docs/reference/hosts.md."
    },
    footer = {
      "",
      "Example: bindery hosts cluster.yaml, with this file:",
      "  cluster: edge-north",
      "  nodes: { n1: 10.0.0.1, n2: 10.0.0.2, n3: 10.0.0.3 }",
      "  sources: { kea1: [ kea1 ] }",
      "  routers: [ \"2001:db8:ff::/48\" ]",
      "  admin: 10.0.0.9",
      "  retain-history: 90d"
    },
    mixinStandardHelpOptions = true)
public final class HostsCommand extends BaseCommand {
  /** A file in the CA directory. Without it, the operator has written the hosts' configuration. */
  private static final String CONFIGURATION_MARKER = "with-configuration";

  @Parameters(index = "0", paramLabel = "FILE", description = "Description of the cluster (YAML).")
  private Path file = Path.of("");

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory with the CA key and the issued certificates. Default: "
              + CertificateKeeper.DIRECTORY_DEFAULT
              + " beside FILE.")
  private @Nullable Path dir;

  @Option(
      names = "--with-configuration",
      description =
          "With a CA from bindery cert ca, the archives have only certificates. This option adds"
              + " the configuration, in this and all later runs.")
  private boolean withConfiguration;

  private boolean hasChanged;

  @Override
  public Integer call() throws CommandException, IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new CommandException(
          ExitCode.USAGE,
          file + ": not a regular file (expected a file, beside which the CA is kept)");
    }
    ClusterDescription description = ClusterDescription.read(file);
    description.warnings().forEach(this::warn);
    ArchiveDirectory archives = new ArchiveDirectory(file.resolveSibling(ArchiveDirectory.NAME));
    ArchiveDirectory.Run run = updateCertificates(description, archives);
    List<String> warnings =
        new CertificateReview(description, run.certificates(), archives).review(this::log);
    List<String> revoked = updateArchives(description, archives, run);
    warnings.forEach(this::warn);
    if (CertificateKeeper.isDue(run.certificates().caExpiry())) {
      warn(
          "the CA and all its certificates expire on %s; see docs/reference/secure.md#replace-the-ca"
              .formatted(run.certificates().caExpiry()));
    }
    if (!revoked.isEmpty()) {
      throw new CommandException(ExitCode.ERROR, revoked);
    }
    if (!run.writesConfiguration()) {
      printMessage(
          "The archives have no configuration, because bindery cert has created the CA. To add it, use --with-configuration.");
    }
    if (!hasChanged) {
      printMessage("the archives in " + archives.path() + " are current; nothing has changed");
    }
    return ExitCode.OK.number();
  }

  private ArchiveDirectory.Run updateCertificates(
      ClusterDescription description, ArchiveDirectory archives)
      throws CommandException, IOException {
    Path caDirectory =
        Objects.requireNonNullElse(dir, file.resolveSibling(CertificateKeeper.DIRECTORY_DEFAULT));
    Path marker = caDirectory.resolve(CONFIGURATION_MARKER);
    boolean isNewCluster = !CertificateKeeper.hasCa(caDirectory);
    if (isNewCluster && !archives.hosts().isEmpty()) {
      throw new CommandException(
          ExitCode.ERROR,
          "%s: no CA found, but %s has archives (expected their CA); restore it, or give its directory with --dir. For a new cluster, move the archives away"
              .formatted(caDirectory, archives.path()));
    }
    CertificateKeeper certificates =
        CertificateKeeper.open(caDirectory, description.cluster(), this::log);
    CertificateReview review = new CertificateReview(description, certificates, archives);
    review.checkCluster();
    review.checkReplacedCa();
    if (!Files.exists(marker) && archives.hosts().isEmpty()) {
      review.checkAdoption();
    }
    Set<String> newNames = new HashSet<>();
    for (CertificateKeeper.Request request : description.certificates().values()) {
      certificates.check(request.principal());
      if (!certificates.contains(request.principal().name())) {
        newNames.add(request.principal().name());
      }
    }
    // A replaced CA has no marker, but its predecessor's archives are still there.
    if (!Files.exists(marker)
        && (isNewCluster || withConfiguration || archives.hasConfiguration())) {
      DurableFiles.write(marker, "bindery hosts writes the hosts' configuration for this CA.\n");
    }
    for (CertificateKeeper.Request request : description.certificates().values()) {
      certificates.ensure(request);
    }
    return new ArchiveDirectory.Run(certificates, Files.exists(marker), isNewCluster, newNames);
  }

  /**
   * Returns an error for each revoked certificate. The other hosts get their archives anyway,
   * because they need the new CRL.
   */
  private List<String> updateArchives(
      ClusterDescription description, ArchiveDirectory archives, ArchiveDirectory.Run run)
      throws IOException {
    List<String> errors = new ArrayList<>();
    boolean hasListedAny = false;
    for (Map.Entry<String, List<Program>> host : description.hosts().entrySet()) {
      List<String> revoked = describeRevoked(host.getValue(), run.certificates());
      errors.addAll(revoked);
      if (revoked.isEmpty()) {
        Optional<ArchiveDirectory.Change> change =
            archives.update(host.getKey(), host.getValue(), run);
        change.ifPresent(this::print);
        hasListedAny |= change.isPresent();
      }
    }
    if (hasListedAny) {
      log(
          "Unpack each listed archive on its host, and follow its steps: ssh root@HOST tar -C / -x < ARCHIVE");
    }
    return errors;
  }

  private List<String> describeRevoked(List<Program> programs, CertificateKeeper certificates)
      throws IOException {
    Set<String> errors = new LinkedHashSet<>();
    for (Program program : programs) {
      String name = program.certificate().principal().name();
      if (certificates.isRevoked(name)) {
        errors.add(
            String.format(
                "the certificate %1$s is revoked, so %2$s gets no new archive. Remove it from %3$s,"
                    + " or give it a new key with bindery cert renew %1$s. Then repeat this command",
                name, program.host(), file));
      }
    }
    return List.copyOf(errors);
  }

  private void print(ArchiveDirectory.Change change) {
    out().println(change.archive() + ": " + change.summary());
    change.steps().forEach(step -> out().println("    " + step));
    out().flush();
  }

  private void log(String change) {
    hasChanged = true;
    printMessage(change);
  }

  private void warn(String warning) {
    printMessage("Warning: " + warning);
  }
}
