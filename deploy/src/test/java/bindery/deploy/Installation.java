package bindery.deploy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** The steps by which a tar becomes a folder that the program runs from. Any thread. */
public final class Installation {
  private Installation() {}

  /** The tar that the build made. */
  public static Path builtTar() {
    return Path.of(System.getProperty("bindery.package"));
  }

  /** Unpacks a tar into a new folder. */
  static void extract(Path tar, Path home) throws IOException, InterruptedException {
    Files.createDirectories(home);
    execute("tar", "-xzf", tar.toString(), "-C", home.toString(), "--strip-components=1");
  }

  /** Has the program in that folder archive its classes, unless it is too old to. */
  static void archiveClasses(Path home) throws IOException, InterruptedException {
    if (Files.exists(home.resolve("lib/classes.txt"))) {
      execute(home.resolve("bin/bindery").toString(), "--archive-classes");
    }
  }

  /**
   * Copies the program of this build into a folder. Its {@code lib} is a link, and not to be
   * changed: an archive of classes takes as long to make as twenty commands take to run, so all
   * processes of tests share one.
   */
  static void copyBuilt(Path home) throws IOException, InterruptedException {
    Files.createDirectories(home);
    try (Stream<Path> parts = Files.list(built())) {
      for (Path part : parts.toList()) {
        if (part.endsWith("lib")) {
          Files.createSymbolicLink(home.resolve("lib"), part);
        } else {
          execute("cp", "-a", part.toString(), home.toString());
        }
      }
    }
  }

  // The monitor is against other threads, the lock against other processes.
  private static synchronized Path built() throws IOException, InterruptedException {
    Path tar = builtTar();
    Path home = tar.resolveSibling("installed");
    Path done = home.resolve("lib/of-tar-" + Files.getLastModifiedTime(tar).toMillis());
    try (FileChannel lock =
        FileChannel.open(
            tar.resolveSibling("installed.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      if (!Files.exists(done)) {
        execute("rm", "-rf", home.toString());
        extract(tar, home);
        archiveClasses(home);
        Files.createFile(done);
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
