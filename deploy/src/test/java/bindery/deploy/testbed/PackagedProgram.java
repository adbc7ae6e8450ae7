package bindery.deploy.testbed;

import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs {@code bindery} commands from a copy of the packaged program in a test's directory. */
public final class PackagedProgram {
  /** A command that takes longer than this is considered hung. */
  private static final long COMMAND_TIMEOUT_SECONDS = 240;

  private static final List<String> HIGH_PRIORITY = List.of("nice", "-n", "-15");

  private final Path home;
  private final Path directory;
  private final Mode mode;

  private enum Mode {
    THIS_BUILD,
    THIS_BUILD_IN_PROCESS,
    OTHER_VERSION,
    INSTALLED
  }

  private PackagedProgram(Path home, Path directory, Mode mode) {
    this.home = home;
    this.directory = directory;
    this.mode = mode;
  }

  /**
   * Installs the tarball that the build produced. Its {@link #lib} directory is shared with other
   * tests.
   */
  public static PackagedProgram unpack(Path directory) throws IOException, InterruptedException {
    Path home = directory.toAbsolutePath().resolve("bindery");
    PackageInstaller.copyBuilt(home);
    return new PackagedProgram(home, directory, Mode.THIS_BUILD);
  }

  /** Extracts another tarball under the given name, without creating its class archive. */
  public static PackagedProgram unpack(Path directory, String name, Path tar)
      throws IOException, InterruptedException {
    Path home = directory.toAbsolutePath().resolve(name);
    PackageInstaller.extract(tar, home);
    return new PackagedProgram(home, directory, Mode.OTHER_VERSION);
  }

  /** Installs the tarball of an earlier release, with its class archive. */
  public static PackagedProgram unpackRelease(Path directory, Path tar)
      throws IOException, InterruptedException {
    PackagedProgram released = unpack(directory, "bindery-released", tar);
    PackageInstaller.archiveClasses(released.home());
    return released;
  }

  /** Uses an existing installation, given the path of its {@code bin/bindery}. */
  public static PackagedProgram ofLauncher(Path launcher, Path directory) throws IOException {
    return new PackagedProgram(
        launcher.toRealPath().resolve("../..").normalize(), directory, Mode.INSTALLED);
  }

  /**
   * Returns a program that runs short commands in the test's JVM, because a new JVM costs about a
   * second of CPU time. Use it to set a test up and to poll. Run the command that a test is about
   * from the package.
   *
   * <p>{@link #start} and {@link #commandLine} still use the package. So does every command of
   * another version, whose classes this JVM lacks.
   */
  public PackagedProgram inProcess() {
    return mode == Mode.THIS_BUILD
        ? new PackagedProgram(home, directory, Mode.THIS_BUILD_IN_PROCESS)
        : this;
  }

  /** Returns the installation directory. */
  public Path home() {
    return home;
  }

  /** Returns the directory to put on the PATH. */
  public Path binDirectory() {
    return home.resolve("bin");
  }

  /** Returns the directory of the jars. */
  public Path lib() {
    return home.resolve("lib");
  }

  /** The exit code, standard output and standard error of a command. */
  public record CommandResult(int exitCode, String out, String err) {
    /** Returns the lines of standard output. */
    public List<String> lines() {
      return out.lines().toList();
    }
  }

  /** Runs {@code bindery ARGUMENTS} and waits for it to exit. */
  public CommandResult run(String... arguments) {
    return runWithInput("", arguments);
  }

  /** Runs {@code bindery ARGUMENTS} with the given standard input and waits for it to exit. */
  public CommandResult runWithInput(String input, String... arguments) {
    return mode == Mode.THIS_BUILD_IN_PROCESS
        ? InProcessCommands.run(input, COMMAND_TIMEOUT_SECONDS, arguments)
        : runLauncher(input, arguments);
  }

  private CommandResult runLauncher(String input, String... arguments) {
    try {
      Path in = Files.createTempFile(directory, "in", "");
      Path out = Files.createTempFile(directory, "out", "");
      Path err = Files.createTempFile(directory, "err", "");
      Files.writeString(in, input);
      Process process =
          new ProcessBuilder(withPriority(commandLine(arguments)))
              .redirectInput(in.toFile())
              .redirectOutput(out.toFile())
              .redirectError(err.toFile())
              .start();
      if (!process.waitFor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(
            "timed out: bindery " + String.join(" ", arguments) + "\n" + Files.readString(err));
      }
      return new CommandResult(
          process.exitValue(),
          Files.readString(out, StandardCharsets.UTF_8),
          Files.readString(err, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  // A command has 5 s to connect, which includes loading its classes. Old releases start slowly,
  // and would miss that limit if they had to share the processors with a load.
  private List<String> withPriority(List<String> command) throws IOException {
    if (mode != Mode.OTHER_VERSION || !mayRaisePriority()) {
      return command;
    }
    return Stream.concat(HIGH_PRIORITY.stream(), command.stream()).toList();
  }

  // Without the privilege, nice prints a warning and still runs the command.
  private static boolean mayRaisePriority() throws IOException {
    List<String> command = Stream.concat(HIGH_PRIORITY.stream(), Stream.of("true")).toList();
    try (InputStream warning = new ProcessBuilder(command).start().getErrorStream()) {
      return warning.readAllBytes().length == 0;
    }
  }

  /** Runs {@code bindery ARGUMENTS} and fails unless it exits with 0. */
  public CommandResult runSuccessfully(String... arguments) {
    CommandResult result = run(arguments);
    if (result.exitCode() != 0) {
      throw new AssertionError(
          "bindery "
              + String.join(" ", arguments)
              + ": "
              + result.exitCode()
              + ", "
              + result.err());
    }
    return result;
  }

  /**
   * Starts {@code bindery ARGUMENTS} with additional environment variables, and appends its output
   * to a file. The caller closes the process.
   */
  public RestartableProcess start(Path log, Map<String, String> environment, String... arguments) {
    var process = new RestartableProcess(arguments[0], commandLine(arguments), environment, log);
    process.start();
    return process;
  }

  /** Returns the command line for {@code bindery ARGUMENTS}. */
  public List<String> commandLine(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(home.resolve("bin").resolve("bindery").toString());
    command.addAll(List.of(arguments));
    return command;
  }
}
