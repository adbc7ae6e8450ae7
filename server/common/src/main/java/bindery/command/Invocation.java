package bindery.command;

import bindery.base.StateDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives a command access to its process: environment variables, standard streams and terminal
 * properties.
 *
 * @param in standard input; read only when the command line asks for it
 * @param out standard output for binary data; text uses picocli's writer
 * @param terminal whether standard error is a terminal, so that progress can be drawn
 * @param columns the terminal width of standard output; empty if it is not a terminal
 * @param interaction how far a command can interact with its operator
 */
public record Invocation(
    Map<String, String> environment,
    InputStream in,
    OutputStream out,
    boolean terminal,
    OptionalInt columns,
    Interaction interaction) {
  private static final Pattern STTY_SIZE = Pattern.compile("\\d+ (\\d+)\\s*");
  private static final int COLUMNS_DEFAULT = 80;
  private static final int STTY_TIMEOUT_SECONDS = 2;

  /** Detects from the standard streams whether an operator is present. */
  public enum Interaction {
    /** Standard input is not a terminal, as in a cron job or a service. */
    NONE,
    /** Standard input is a terminal, but output is redirected, so a question may stay unseen. */
    INPUT_ONLY,
    /** All three standard streams are a terminal. */
    FULL
  }

  public Invocation {
    environment = Map.copyOf(environment);
  }

  /** Creates an invocation whose standard input is not a terminal. */
  public Invocation(
      Map<String, String> environment,
      InputStream in,
      OutputStream out,
      boolean terminal,
      OptionalInt columns) {
    this(environment, in, out, terminal, columns, Interaction.NONE);
  }

  /** Creates an invocation whose standard output is not a terminal and discards binary data. */
  public Invocation(Map<String, String> environment, InputStream in, boolean terminal) {
    this(environment, in, OutputStream.nullOutputStream(), terminal, OptionalInt.empty());
  }

  public static Invocation ofProcess(OutputStream out) {
    return new Invocation(
        System.getenv(),
        System.in,
        out,
        isTerminal(descriptorTarget(2)),
        columnsOf(descriptorTarget(1)),
        interactionOfProcess());
  }

  private static Interaction interactionOfProcess() {
    if (!isTerminal(descriptorTarget(0))) {
      return Interaction.NONE;
    }
    return isTerminal(descriptorTarget(1)) && isTerminal(descriptorTarget(2))
        ? Interaction.FULL
        : Interaction.INPUT_ONLY;
  }

  // The JDK cannot test a single descriptor, but on Linux its link target shows it. Other systems
  // get no progress line and no table width limit.
  private static String descriptorTarget(int descriptor) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
    } catch (IOException | UnsupportedOperationException e) {
      return "";
    }
  }

  private static boolean isTerminal(String target) {
    return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
  }

  // The JDK does not report the terminal width, so use stty.
  private static OptionalInt columnsOf(String target) {
    if (!isTerminal(target)) {
      return OptionalInt.empty();
    }
    try {
      Process stty = new ProcessBuilder("stty", "-F", target, "size").start();
      if (!stty.waitFor(STTY_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        stty.destroyForcibly();
        return OptionalInt.of(COLUMNS_DEFAULT);
      }
      String output = new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      Matcher size = STTY_SIZE.matcher(output);
      int columns = size.matches() ? Integer.parseInt(size.group(1)) : 0;
      return OptionalInt.of(columns > 0 ? columns : COLUMNS_DEFAULT);
    } catch (IOException e) {
      return OptionalInt.of(COLUMNS_DEFAULT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return OptionalInt.of(COLUMNS_DEFAULT);
    }
  }

  public Path tempDirectory() {
    String configured = environment.getOrDefault("TMPDIR", "");
    return Path.of(configured.isEmpty() ? System.getProperty("java.io.tmpdir") : configured);
  }

  /** Returns Bindery's directory under {@code $XDG_STATE_HOME}, or else {@code ~/.local/state}. */
  public Path stateDirectory() {
    return StateDirectory.of(environment);
  }
}
