package bindery.routes.kernel;

import bindery.util.DaemonThreads;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs iproute2's {@code ip} as a child process, with the arguments after the given prefix. */
public record IpCommand(List<String> commandPrefix) {
  public static final IpCommand DEFAULT = new IpCommand(List.of("ip"));

  /** The oldest version with {@code ip -N}; the Debian package depends on it. */
  static final String VERSION = "iproute2 5.3 or later";

  private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(2);

  // Java reports ENOENT as "error=2", or since version 25 as "error: 2".
  private static final Pattern NOT_FOUND = Pattern.compile("error(=|: )2\\b");

  // The shell closes its own output, so that the reader notices when the command exits.
  private static final String UNTIL_INPUT_CLOSES =
      "\"$@\" & exec >&- 2>&-; trap : INT TERM HUP; read -r line; kill $!; wait";

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
          .enable(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER)
          .build();

  /** Parses standard output, and closes it. */
  interface Parser {
    void parse(InputStream in) throws IOException;
  }

  /**
   * Returns a parser for the output of {@code ip -j}. The command copies the bytes of interface
   * names and aliases into it, so the parser accepts control characters and replaces invalid UTF-8.
   */
  static JsonParser jsonParser(InputStream in) throws IOException {
    return JSON.createParser(new InputStreamReader(in, StandardCharsets.UTF_8));
  }

  /** Starts a process, which is killed after two minutes. */
  Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(commandPrefix);
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).start();
      var unused =
          process
              .onExit()
              .orTimeout(PROCESS_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .whenComplete(
                  (exited, timeout) -> {
                    if (timeout != null) {
                      process.destroyForcibly();
                    }
                  });
      return process;
    } catch (IOException e) {
      String expected =
          NOT_FOUND.matcher(String.valueOf(e.getMessage())).find()
              ? "iproute2: apt-get install iproute2"
              : "permission to run it, and enough memory and processes; if Java was updated, restart this service";
      throw new IOException(
          "cannot run the ip command: " + e.getMessage() + " (expected " + expected + ")", e);
    }
  }

  /**
   * Starts a process without a time limit, and merges its standard error into its output. A shell
   * stops it when its standard input closes, so it also ends if this JVM is killed.
   */
  Process startUntilInputCloses(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", UNTIL_INPUT_CLOSES, "sh"));
    command.addAll(commandPrefix);
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /** Reads standard error on another thread, so that the process cannot block on it. */
  static CompletableFuture<IpBatchErrors> readErrors(Process process) {
    CompletableFuture<IpBatchErrors> result = new CompletableFuture<>();
    new DaemonThreads("ip-errors")
        .newThread(
            () -> {
              IpBatchErrors errors = new IpBatchErrors();
              try (BufferedReader in = process.errorReader(StandardCharsets.UTF_8)) {
                errors.read(in);
                result.complete(errors);
              } catch (IOException e) {
                result.completeExceptionally(e);
              }
            })
        .start();
    return result;
  }

  /** Waits for the process, and returns what it wrote to standard error. */
  static IpBatchErrors awaitExit(Process process, CompletableFuture<IpBatchErrors> errors)
      throws IOException {
    try {
      process.waitFor();
      return errors.get();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the ip command", e);
    } catch (ExecutionException e) {
      throw new IOException("cannot read the error output of the ip command: " + e.getCause(), e);
    }
  }

  /**
   * Runs a listing command and parses its output.
   *
   * @param description names the listed objects in an error message
   */
  void list(String description, Parser parser, String... arguments) throws IOException {
    Process process = start(arguments);
    CompletableFuture<IpBatchErrors> errors = readErrors(process);
    IOException failure = null;
    try {
      process.getOutputStream().close();
      parser.parse(process.getInputStream());
    } catch (IOException e) {
      failure = e;
    }
    String errorOutput = awaitExit(process, errors).trailingMessage();
    if (failure != null || process.exitValue() != 0) {
      throw new IOException(
          "the ip command could not list the "
              + description
              + ": "
              + (errorOutput.isEmpty() && failure != null ? failure.getMessage() : errorOutput)
              + (errorOutput.startsWith("Option ") ? " (expected " + VERSION + ")" : ""),
          failure);
    }
  }
}
