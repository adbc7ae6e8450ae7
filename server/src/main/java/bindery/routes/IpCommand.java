package bindery.routes;

import bindery.model.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code ip} of iproute2.
 *
 * @param words the command, before its arguments
 */
record IpCommand(List<String> words) {
  static final IpCommand DEFAULT = new IpCommand(List.of("ip"));

  /** The oldest version with {@code ip -N}; the Debian package depends on it. */
  static final String VERSION = "iproute2 5.3 or later";

  private static final Duration PROCESS_MAX = Duration.ofMinutes(2);

  /** Parses standard output, and closes it. */
  interface Parser {
    void parse(InputStream in) throws IOException;
  }

  /** Starts a process, which is killed after two minutes. */
  Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(words);
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).start();
      var unused =
          process
              .onExit()
              .orTimeout(PROCESS_MAX.toSeconds(), TimeUnit.SECONDS)
              .whenComplete(
                  (ended, late) -> {
                    if (late != null) {
                      process.destroyForcibly();
                    }
                  });
      return process;
    } catch (IOException e) {
      throw new IOException(
          "ip cannot be run: " + e.getMessage() + " (expected iproute2: apt-get install iproute2)",
          e);
    }
  }

  /** Reads standard error on another thread, so that the process cannot block on it. */
  static CompletableFuture<BatchErrors> errors(Process process) {
    CompletableFuture<BatchErrors> read = new CompletableFuture<>();
    new DaemonThreads("ip-errors")
        .newThread(
            () -> {
              BatchErrors errors = new BatchErrors();
              try (BufferedReader in = process.errorReader(StandardCharsets.UTF_8)) {
                errors.read(in);
                read.complete(errors);
              } catch (IOException e) {
                read.completeExceptionally(e);
              }
            })
        .start();
    return read;
  }

  /** Waits for the process, and returns what it wrote to standard error. */
  static BatchErrors end(Process process, CompletableFuture<BatchErrors> errors)
      throws IOException {
    try {
      process.waitFor();
      return errors.get();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while ip was running", e);
    } catch (ExecutionException e) {
      throw new IOException("the errors of ip cannot be read: " + e.getCause(), e);
    }
  }

  /**
   * Runs a command that lists something.
   *
   * @param what names the listed things in an error
   */
  void list(String what, Parser parser, String... arguments) throws IOException {
    Process process = start(arguments);
    CompletableFuture<BatchErrors> errors = errors(process);
    IOException failure = null;
    try {
      process.getOutputStream().close();
      parser.parse(process.getInputStream());
    } catch (IOException e) {
      failure = e;
    }
    String said = end(process, errors).rest();
    if (failure != null || process.exitValue() != 0) {
      throw new IOException(
          "ip could not list the "
              + what
              + ": "
              + (said.isEmpty() && failure != null ? failure.getMessage() : said)
              + (said.startsWith("Option ") ? " (expected " + VERSION + ")" : ""),
          failure);
    }
  }
}
