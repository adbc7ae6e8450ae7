package bindery.command;

import bindery.base.BackgroundRunner;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends keep-alive notifications to systemd while a health check passes, so that systemd restarts a
 * hung service. Does nothing unless the service has {@code WatchdogSec}.
 *
 * <p>Java has no UNIX datagram sockets, so it runs {@code systemd-notify}. The service therefore
 * needs {@code NotifyAccess=all}.
 */
public final class SystemdWatchdog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdWatchdog.class);
  private static final List<String> NOTIFY = List.of("systemd-notify", "WATCHDOG=1");
  // Several checks in a row must fail before the timeout.
  private static final int CHECKS_PER_TIMEOUT = 6;
  private static final int NOTIFY_TIMEOUT_SECONDS = 10;

  private final BackgroundRunner runner = new BackgroundRunner("watchdog");
  private final BooleanSupplier isHealthy;
  private final List<String> notifyCommand;

  /**
   * Creates a watchdog without starting it.
   *
   * @param isHealthy called on the watchdog's own thread; may block, which counts as a failure
   */
  public SystemdWatchdog(BooleanSupplier isHealthy) {
    this(isHealthy, NOTIFY);
  }

  SystemdWatchdog(BooleanSupplier isHealthy, List<String> notifyCommand) {
    this.isHealthy = isHealthy;
    this.notifyCommand = notifyCommand;
  }

  /** Starts the checks if systemd has set {@code WATCHDOG_USEC} in this environment. */
  public void start(Map<String, String> environment) {
    String micros = environment.getOrDefault("WATCHDOG_USEC", "");
    if (micros.matches("[1-9][0-9]{0,14}")) {
      Duration timeout = Duration.of(Long.parseLong(micros), ChronoUnit.MICROS);
      runner.repeat("watchdog", Duration.ZERO, timeout.dividedBy(CHECKS_PER_TIMEOUT), this::check);
    }
  }

  private void check() throws InterruptedException {
    try {
      if (isHealthy.getAsBoolean()) {
        notifySystemd();
      } else {
        warn("the service failed its own health check");
      }
    } catch (IOException | RuntimeException e) {
      warn(e.toString());
    }
  }

  private void notifySystemd() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(notifyCommand)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      if (!process.waitFor(NOTIFY_TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException(String.join(" ", notifyCommand) + " failed");
      }
    } finally {
      process.destroyForcibly();
    }
  }

  private void warn(String problem) {
    if (!runner.isClosed()) {
      LOG.warn(
          "event=watchdog_not_notified {}; systemd restarts this service if that lasts for"
              + " WatchdogSec",
          problem);
    }
  }

  @Override
  public void close() {
    runner.close();
  }
}
