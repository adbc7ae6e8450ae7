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

/** Describes the service {@code bindery-backup}. */
record BackupProgram(String host, String certificateName, EnvironmentFile environment)
    implements Program {
  static final String DIRECTORY = "BACKUP_DIRECTORY";

  private static final Path FILE = Path.of("/etc/default/bindery-backup");
  private static final Path STATE_DIRECTORY = Path.of("/var/lib/bindery-backup");

  static BackupProgram read(String adminHost, DescriptionValue value, List<NodeProgram> nodes) {
    DescriptionValue backup = value.section("host", "certificate", "settings");
    String certificate = backup.get("certificate").name("backup-1");
    EnvironmentFile environment = new EnvironmentFile(nodes, certificate);
    environment.setAll(
        backup.get("settings"), invocation -> new CommandLine(new SnapshotSaveCommand(invocation)));
    return new BackupProgram(backup.get("host").name(adminHost), certificate, environment);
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
    Map<Path, String> files = new HashMap<>(Map.of(FILE, environment.format("")));
    ownDirectory()
        .ifPresent(path -> files.putAll(UnitDropIn.directory("bindery-backup.service", path)));
    return files;
  }

  @Override
  public List<String> firstSteps(boolean isNewCluster) {
    String schedule = "Schedule backups: systemctl enable --now bindery-backup.timer";
    return ownDirectory()
        .map(path -> List.of("Create %s, and make bindery its owner.".formatted(path), schedule))
        .orElse(List.of(schedule));
  }

  @Override
  public List<String> changeSteps(Map<Path, String> previous) {
    return previous.containsKey(FILE)
        ? List.of("Test the backup: " + UnitDropIn.restartCommand("bindery-backup"))
        : firstSteps(false);
  }
}
