package bindery.deploy.testbed.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs system commands for tests, and throws if one exits with an error. */
public final class SystemCommands {
  private static final long TIMEOUT_SECONDS = 60;

  private SystemCommands() {}

  /** Runs a command whose arguments are separated by single spaces. */
  public static void run(String commandLine) {
    run(List.of(commandLine.split(" ")));
  }

  public static void run(List<String> command) {
    output(command);
  }

  /** Runs a command, and returns its standard output and standard error. */
  public static String output(List<String> command) {
    String text = String.join(" ", command);
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException("timed out: " + text);
      }
      if (process.exitValue() != 0) {
        throw new IllegalStateException(text + ": " + output.strip());
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(text, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted: " + text, e);
    }
  }
}
