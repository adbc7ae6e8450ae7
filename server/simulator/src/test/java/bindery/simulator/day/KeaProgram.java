package bindery.simulator.day;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Provides a {@code kea-dhcp6} that only prints the modeled version. A feeder runs it to learn
 * Kea's defaults, and would otherwise run the Kea of this machine.
 */
final class KeaProgram {
  // Written once. Linux refuses to run a file that a process forked meanwhile still has open.
  private static final Path DIRECTORY = create();

  private KeaProgram() {}

  static Path directory() {
    return DIRECTORY;
  }

  private static Path create() {
    try {
      Path directory = Files.createTempDirectory("bindery-kea-");
      directory.toFile().deleteOnExit();
      Path program = Files.writeString(directory.resolve("kea-dhcp6"), "#!/bin/sh\necho 3.0.4\n");
      program.toFile().deleteOnExit();
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to the temporary directory", e);
    }
  }
}
