package bindery.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemdWatchdogTest {
  @Test
  void notification_isSentOnlyAfterAPassedCheck(@TempDir Path directory) {
    Path notified = directory.resolve("notified");
    AtomicBoolean isHealthy = new AtomicBoolean();
    AtomicInteger checks = new AtomicInteger();
    try (SystemdWatchdog watchdog =
        new SystemdWatchdog(
            () -> {
              if (checks.incrementAndGet() == 1) {
                throw new IllegalStateException("a failure must not end the checks");
              }
              // Only one check passes. A second touch could run while JUnit deletes the directory.
              return isHealthy.getAndSet(false);
            },
            List.of("touch", notified.toString()))) {
      watchdog.start(Map.of("WATCHDOG_USEC", "60000"));
      await().until(() -> checks.get() > 3);
      assertThat(notified).doesNotExist();

      isHealthy.set(true);
      await().until(() -> Files.exists(notified));
    }
  }
}
