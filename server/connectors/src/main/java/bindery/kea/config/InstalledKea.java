package bindery.kea.config;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds the version of the Kea on this host, which decides its defaults. Not thread-safe. */
final class InstalledKea {
  private static final int TIMEOUT_SECONDS = 10;
  private static final int OUTPUT_BYTES_MAX = 64;

  private final List<File> candidates;
  private long modifiedMillis = -1;
  private String version = "";

  InstalledKea(Map<String, String> environment) {
    // An ordinary user's PATH lacks the sbin directories.
    String path = environment.getOrDefault("PATH", "") + ":/usr/local/sbin:/usr/sbin";
    candidates =
        Arrays.stream(path.split(":"))
            .filter(directory -> directory.startsWith("/"))
            .map(directory -> new File(directory, "kea-dhcp6"))
            .toList();
  }

  /** Returns the output of {@code kea-dhcp6 -v}, or "". Runs it again after an upgrade. */
  String version() throws InterruptedException {
    Optional<File> program = candidates.stream().filter(File::canExecute).findFirst();
    if (program.isPresent()
        && (version.isEmpty() || program.get().lastModified() != modifiedMillis)) {
      modifiedMillis = program.get().lastModified();
      version = run(program.get());
    }
    return version;
  }

  private static String run(File program) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(program.getPath(), "-v")
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
          return "";
        }
        return new String(
                process.getInputStream().readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8)
            .strip();
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      return ""; // a finding that depends on the version says that it is unknown
    }
  }
}
