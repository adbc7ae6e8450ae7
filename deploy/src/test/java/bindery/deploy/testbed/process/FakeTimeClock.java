package bindery.deploy.testbed.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Shifts a child process's wall clock with libfaketime, by an offset that can change while it runs.
 */
public final class FakeTimeClock {
  private static final Path LIBRARIES = Path.of("/usr/lib");
  private static final int DEPTH = 3;

  private FakeTimeClock() {}

  /**
   * Sets up the environment of a process that is about to start.
   *
   * @param file contains the offset, such as {@code +5s}; reread once a second
   */
  public static void attach(Map<String, String> environment, Path file) {
    environment.put("LD_PRELOAD", library("libfaketime.so.1").toString());
    environment.put("FAKETIME_TIMESTAMP_FILE", file.toString());
    environment.put("FAKETIME_CACHE_DURATION", "1");
    environment.put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    // Otherwise monotonic waits return immediately, and every JVM thread spins.
    environment.put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    environment.put("FAKETIME_DONT_RESET", "1");
    environment.put("NO_FAKE_STAT", "1");
    environment.put("FAKETIME_DISABLE_SHM", "1");
  }

  /** Finds one of the installed variants of libfaketime by its file name. */
  public static Path library(String name) {
    try (Stream<Path> files =
        Files.find(LIBRARIES, DEPTH, (path, attributes) -> path.endsWith(name))) {
      return files
          .findFirst()
          .orElseThrow(
              () -> new IllegalStateException(name + " is missing (apt-get install faketime)"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
