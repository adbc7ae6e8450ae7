package bindery.deploy.testbed.process;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs a long-lived child process that a test can stop, kill and restart. */
public final class RestartableProcess implements AutoCloseable {
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration KILL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration CONDITION_TIMEOUT = Duration.ofMinutes(3);
  private static final String JAVA_OPTIONS = "BINDERY_JAVA_OPTS";
  private static final int TAIL_LINES = 25;
  private static final List<String> NOISE =
      List.of(
          "audit",
          "ld.so",
          "DHCPSRV_MEMFILE_LFC",
          "DHCP6_QUERY_LABEL",
          "HA_COMMUNICATION_INTERRUPTED");

  private final String name;
  private final Map<String, String> environment;
  private final Path log;
  private List<String> command;
  private volatile @Nullable Process process;

  /**
   * Creates the process without starting it.
   *
   * @param log the file to which its output is appended
   */
  public RestartableProcess(
      String name, List<String> command, Map<String, String> environment, Path log) {
    this.name = name;
    this.command = List.copyOf(command);
    this.environment = new HashMap<>(environment);
    this.log = log;
  }

  public String name() {
    return name;
  }

  /** Replaces the command, from the next start. */
  public void setCommand(List<String> command) {
    this.command = List.copyOf(command);
  }

  /** Puts a command such as {@code nsenter} before the current command, from the next start. */
  public void wrap(List<String> wrapper) {
    command = Stream.concat(wrapper.stream(), command.stream()).toList();
  }

  /** Sets environment variables, from the next start. The others keep their values. */
  public void setEnvironment(Map<String, String> variables) {
    environment.putAll(variables);
  }

  /** Returns the environment that adds JVM options to those that the build sets for all tests. */
  public static Map<String, String> javaOptions(String options) {
    return Map.of(JAVA_OPTIONS, System.getenv().getOrDefault(JAVA_OPTIONS, "") + " " + options);
  }

  /** Starts the process unless it is running. */
  public void start() {
    if (!isAlive()) {
      launch(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    }
  }

  /** Starts the process, which must not be running, and returns a pipe to its standard input. */
  public OutputStream startWithInput() {
    launch(ProcessBuilder.Redirect.PIPE);
    return started().getOutputStream();
  }

  private void launch(ProcessBuilder.Redirect input) {
    // If the tests run under nohup, the process would otherwise ignore a reload.
    ProcessBuilder builder =
        new ProcessBuilder("env", "--default-signal=HUP")
            .redirectInput(input)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .redirectErrorStream(true);
    builder.command().addAll(command);
    builder.environment().putAll(environment);
    try {
      Files.createDirectories(log.toAbsolutePath().getParent());
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }

  private Process started() {
    return Objects.requireNonNull(process, name + " was never started");
  }

  public long pid() {
    return started().pid();
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Fails with the end of the log if the process is not running. */
  public void requireAlive() {
    if (!isAlive()) {
      throw new IllegalStateException(name + " has exited" + logTail());
    }
  }

  /** Sends SIGHUP to the running process, as {@code systemctl reload} does. */
  public void reload() {
    signal("HUP");
  }

  /** Sends a signal, such as STOP, to the running process. */
  public void signal(String signal) {
    requireAlive();
    SystemCommands.run(List.of("sh", "-c", "kill -" + signal + " " + pid()));
  }

  /** Kills the process with SIGKILL. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly();
      if (!exitsWithin(KILL_TIMEOUT) && !Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException(name + " did not exit after SIGKILL");
      }
    }
  }

  /** Stops the process with SIGTERM and returns its exit code. */
  public int stop() {
    return stop(EXIT_TIMEOUT);
  }

  /** Like {@link #stop()}, with the time that the process may take. */
  public int stop(Duration timeout) {
    if (process == null) {
      return 0;
    }
    terminate();
    return awaitExit(timeout);
  }

  /** Sends SIGTERM without waiting. */
  public void terminate() {
    started().destroy();
  }

  /** Returns the exit code. Kills the process and fails if it still runs after the timeout. */
  public int awaitExit(Duration timeout) {
    if (!exitsWithin(timeout)) {
      kill();
      throw new IllegalStateException(name + " did not exit within " + timeout + logTail());
    }
    return started().exitValue();
  }

  /** Returns the future exit code of the last start. A signal gives 128 plus its number. */
  public CompletableFuture<Integer> exitCode() {
    return started().onExit().thenApply(Process::exitValue);
  }

  /** Waits for the process to exit, and returns whether it did. */
  public boolean exitsWithin(Duration timeout) {
    try {
      return started().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the whole log. Bytes that are not valid UTF-8 are replaced. */
  public String log() {
    try {
      return Files.exists(log) ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the last lines of the log, without routine lines about queries and cleanups. */
  public String logTail() {
    List<String> lines =
        log().lines().filter(line -> NOISE.stream().noneMatch(line::contains)).toList();
    return "\n--- "
        + name
        + (isAlive() ? "" : " (not running)")
        + "\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
  }

  @Override
  public void close() {
    kill();
  }

  /** Waits until the log contains a text, and fails if the process exits before that. */
  public void awaitLog(String text) {
    awaitCondition(text, () -> log().contains(text));
  }

  /** Waits for a condition. Fails with the end of the log on a timeout, or if the process exits. */
  public void awaitCondition(String description, Callable<Boolean> condition) {
    try {
      await()
          .atMost(CONDITION_TIMEOUT)
          .pollDelay(Duration.ZERO)
          .failFast(this::requireAlive)
          .until(condition);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("timed out: " + description + logTail(), e);
    }
  }
}
