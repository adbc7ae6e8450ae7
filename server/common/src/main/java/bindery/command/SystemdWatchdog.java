package bindery.command;

import bindery.base.BackgroundRunner;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends keep-alive notifications to systemd while a health check passes, so that systemd restarts a
 * hung service. Does nothing unless the service has {@code WatchdogSec}.
 *
 * <p>The service needs {@code NotifyAccess=all}, because {@link SystemdNotifier} runs a program.
 */
public final class SystemdWatchdog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdWatchdog.class);
  // Several checks in a row must fail before the timeout.
  private static final int CHECKS_PER_TIMEOUT = 6;

  private final BackgroundRunner runner = new BackgroundRunner("watchdog");
  private final BooleanSupplier isHealthy;
  private final BackgroundRunner.Task keepAlive;

  /**
   * Creates a watchdog without starting it.
   *
   * @param isHealthy called on the watchdog's own thread; may block, which counts as a failure
   */
  public SystemdWatchdog(BooleanSupplier isHealthy) {
    this(isHealthy, () -> SystemdNotifier.run("WATCHDOG=1"));
  }

  SystemdWatchdog(BooleanSupplier isHealthy, BackgroundRunner.Task keepAlive) {
    this.isHealthy = isHealthy;
    this.keepAlive = keepAlive;
  }

  /** Starts the checks if systemd has set {@code WATCHDOG_USEC} in this environment. */
  public void start(Map<String, String> environment) {
    String micros = environment.getOrDefault("WATCHDOG_USEC", "");
    if (micros.matches("[1-9][0-9]{0,14}")) {
      Duration timeout = Duration.of(Long.parseLong(micros), ChronoUnit.MICROS);
      runner.repeat("watchdog", Duration.ZERO, timeout.dividedBy(CHECKS_PER_TIMEOUT), this::check);
    }
  }

  private void check() {
    try {
      if (isHealthy.getAsBoolean()) {
        keepAlive.run();
      } else {
        warn("the service failed its own health check");
      }
    } catch (Exception e) {
      warn(e.toString());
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
