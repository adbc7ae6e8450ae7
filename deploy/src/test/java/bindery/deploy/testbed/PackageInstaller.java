package bindery.deploy.testbed;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** Installs the program from its tarball into a directory. Thread-safe. */
public final class PackageInstaller {
  private PackageInstaller() {}

  /** Returns the tarball that the build produced. */
  public static Path builtTar() {
    return Path.of(System.getProperty("bindery.package"));
  }

  /** Extracts a tarball into a new directory. */
  public static void extract(Path tar, Path home) throws IOException, InterruptedException {
    Files.createDirectories(home);
    execute("tar", "-xzf", tar.toString(), "-C", home.toString(), "--strip-components=1");
  }

  /**
   * Creates the class data sharing archive, unless the installed version is too old to support it.
   */
  public static void archiveClasses(Path home) throws IOException, InterruptedException {
    if (Files.exists(home.resolve("lib/classes.txt"))) {
      execute(home.resolve("bin/bindery").toString(), "--archive-classes");
    }
  }

  /**
   * Copies the program of this build into a directory. Its {@code lib} is a symbolic link and must
   * not be modified. All test processes share it, because creating the class archive takes as long
   * as running twenty commands.
   */
  public static void copyBuilt(Path home) throws IOException, InterruptedException {
    Files.createDirectories(home);
    try (Stream<Path> entries = Files.list(sharedInstallation())) {
      for (Path entry : entries.toList()) {
        if (entry.endsWith("lib")) {
          Files.createSymbolicLink(home.resolve("lib"), entry);
        } else {
          execute("cp", "-a", entry.toString(), home.toString());
        }
      }
    }
  }

  // The monitor excludes other threads, and the file lock excludes other processes.
  private static synchronized Path sharedInstallation() throws IOException, InterruptedException {
    Path tar = builtTar();
    Path home = tar.resolveSibling("installed");
    Path marker = home.resolve("lib/of-tar-" + Files.getLastModifiedTime(tar).toMillis());
    try (FileChannel lock =
        FileChannel.open(
            tar.resolveSibling("installed.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      if (!Files.exists(marker)) {
        execute("rm", "-rf", home.toString());
        extract(tar, home);
        archiveClasses(home);
        Files.createFile(marker);
      }
    }
    return home;
  }

  private static void execute(String... command) throws IOException, InterruptedException {
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException("failed: " + String.join(" ", command));
    }
  }
}
