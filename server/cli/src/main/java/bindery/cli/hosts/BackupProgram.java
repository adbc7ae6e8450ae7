package bindery.cli.hosts;

import bindery.cli.cert.CertificateKeeper;
import bindery.cli.node.SnapshotSaveCommand;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/**
 * Describes the service {@code bindery-backup}. A host backs up one cluster, which the operator
 * selects with a symbolic link to {@code file}.
 */
record BackupProgram(String host, String certificateName, Path file, EnvironmentFile environment)
    implements Program {
  static final String DIRECTORY = "BACKUP_DIRECTORY";

  private static final String UNIT = "bindery-backup";
  private static final Path LINK = Path.of("/etc/bindery/backup.env");
  private static final Path STATE_DIRECTORY = Path.of("/var/lib/bindery-backup");

  static BackupProgram read(
      String adminHost, DescriptionValue value, AdminFiles files, List<NodeProgram> nodes) {
    DescriptionValue backup = value.section("host", "certificate", "settings");
    String certificate = backup.get("certificate").name(files.certificateName("backup"));
    EnvironmentFile environment = new EnvironmentFile(nodes, files.tlsFiles(certificate));
    environment.setAll(
        backup.get("settings"), invocation -> new CommandLine(new SnapshotSaveCommand(invocation)));
    return new BackupProgram(
        backup.get("host").name(adminHost), certificate, files.file("-backup.env"), environment);
  }

  @Override
  public CertificateKeeper.Request certificate() {
    return new CertificateKeeper.Request(
        new CertificatePrincipal(Role.BACKUP, certificateName, Set.of()), List.of());
  }

  @Override
  public TlsFiles tlsFiles() {
    return environment.tlsFiles();
  }

  private Optional<Path> ownDirectory() {
    return environment
        .find(DIRECTORY)
        .map(Path::of)
        .filter(path -> !path.startsWith(STATE_DIRECTORY));
  }

  @Override
  public Map<Path, String> configuration() {
    Map<Path, String> files = new HashMap<>(Map.of(file, environment.format("")));
    ownDirectory()
        .ifPresent(path -> files.putAll(UnitDropIn.directory(UNIT, certificateName, path)));
    return files;
  }

  @Override
  public List<String> firstSteps(boolean isNewCluster) {
    String schedule =
        "Schedule backups: ln -s %s %s && systemctl enable --now bindery-backup.timer"
            .formatted(file, LINK);
    return ownDirectory()
        .map(path -> List.of("Create %s, and make bindery its owner.".formatted(path), schedule))
        .orElse(List.of(schedule));
  }

  @Override
  public List<String> changeSteps(Map<Path, String> previous) {
    return previous.containsKey(file)
        ? List.of("Test the backup: " + UnitDropIn.restartCommand(UNIT))
        : firstSteps(false);
  }
}
