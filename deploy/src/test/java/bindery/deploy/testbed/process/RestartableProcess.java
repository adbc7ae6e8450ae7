package bindery.deploy.testbed.process;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a long-lived child process that a test can stop, kill and restart. */
public final class RestartableProcess implements AutoCloseable {
  private static final long EXIT_TIMEOUT_SECONDS = 30;
  private static final int TAIL_LINES = 25;
  private static final List<String> NOISE =
      List.of(
          "audit",
          "ld.so",
          "DHCPSRV_MEMFILE_LFC",
          "DHCP6_QUERY_LABEL",
          "HA_COMMUNICATION_INTERRUPTED");

  private final String name;
  private final List<String> command;
  private final Map<String, String> environment;
  private final Path log;
  private @Nullable Process process;
  private int startCount;

  /**
   * Creates the process without starting it.
   *
   * @param log the file to which its output is appended
   */
  public RestartableProcess(
      String name, List<String> command, Map<String, String> environment, Path log) {
    this.name = name;
    // If the tests run under nohup, the process would otherwise ignore a reload.
    this.command =
        Stream.concat(Stream.of("env", "--default-signal=HUP"), command.stream()).toList();
    this.environment = Map.copyOf(environment);
    this.log = log;
  }

  public String name() {
    return name;
  }

  /** Starts the process unless it is running. */
  public void start() {
    if (isAlive()) {
      return;
    }
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .redirectErrorStream(true);
      builder.environment().putAll(environment);
      process = builder.start();
      startCount++;
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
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

  public int startCount() {
    return startCount;
  }

  /** Sends SIGHUP to the running process, as {@code systemctl reload} does. */
  public void reload() {
    signal("HUP");
  }

  /** Sends a signal, such as STOP, to the running process. */
  public void signal(String signal) {
    requireAlive();
    long pid = Objects.requireNonNull(process).pid();
    SystemCommands.run(List.of("sh", "-c", "kill -" + signal + " " + pid));
  }

  /** Kills the process with SIGKILL. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly();
      awaitExit(process);
    }
  }

  /** Stops the process with SIGTERM and returns its exit code. */
  public int stop() {
    if (process == null) {
      return 0;
    }
    process.destroy();
    if (!awaitExit(process)) {
      kill();
      throw new IllegalStateException(name + " did not exit after SIGTERM" + logTail());
    }
    return process.exitValue();
  }

  private static boolean awaitExit(Process process) {
    try {
      return process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the whole log. */
  public String log() {
    try {
      return Files.exists(log) ? Files.readString(log, StandardCharsets.ISO_8859_1) : "";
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
    await(text)
        .atMost(Duration.ofMinutes(3))
        .failFast(this::requireAlive)
        .until(() -> log().contains(text));
  }
}
