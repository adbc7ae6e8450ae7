package bindery.cli.node;

import bindery.base.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;

/**
 * Writes the result of a backup for the textfile collector of Prometheus's node exporter.
 *
 * <p>Only this process knows whether the snapshot was stored, and it has exited when Prometheus
 * scrapes. The cost is that the host needs the node exporter, and that no alert fires before the
 * first run.
 */
final class BackupMetricsFile {
  private BackupMetricsFile() {}

  /**
   * Replaces the file atomically. Every user can read it.
   *
   * @param directory the directory of the snapshots, which need not exist
   */
  static void write(Path file, Path directory, boolean hasFailed, Instant now) throws IOException {
    // A snapshot that was named while the clock was ahead must not hide an overdue backup.
    Map.Entry<Instant, Path> newest =
        BackupDirectory.snapshots(directory).floorEntry(now.plusSeconds(60));
    String text =
        gauge("failed", "1 if the last backup failed, otherwise 0.", hasFailed ? 1 : 0)
            + gauge(
                "last_success_timestamp_seconds",
                "Unix time of the newest verified snapshot; 0 if there is none.",
                newest == null ? 0 : newest.getKey().getEpochSecond())
            + gauge(
                "size_bytes",
                "Size of the newest verified snapshot; 0 if there is none.",
                newest == null ? 0 : Files.size(newest.getValue()));
    Path temporary = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
    DurableFiles.sync(temporary);
    DurableFiles.move(temporary, file);
  }

  private static String gauge(String suffix, String help, long value) {
    String name = "bindery_backup_" + suffix;
    return "# HELP "
        + name
        + " "
        + help
        + "\n# TYPE "
        + name
        + " gauge\n"
        + name
        + " "
        + value
        + "\n";
  }
}
