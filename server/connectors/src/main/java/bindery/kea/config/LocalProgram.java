package bindery.kea.config;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a program of this host that only prints information about Kea. */
record LocalProgram(File file) {
  private static final int TIMEOUT_SECONDS = 10;

  /** Finds a program in the absolute directories of a list such as {@code PATH}. */
  static Optional<LocalProgram> find(String name, String path) {
    return Arrays.stream(path.split(":"))
        .filter(directory -> directory.startsWith("/"))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .map(LocalProgram::new);
  }

  /** Returns the start of the program's output, or "" if it fails or takes too long. */
  String run(int bytesMax, String... arguments) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(
                  Stream.concat(Stream.of(file.getPath()), Stream.of(arguments)).toList())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
          return "";
        }
        return new String(process.getInputStream().readNBytes(bytesMax), StandardCharsets.UTF_8)
            .strip();
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      return ""; // the callers treat the information as unknown
    }
  }
}
