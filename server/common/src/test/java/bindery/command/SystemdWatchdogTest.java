package bindery.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SystemdWatchdogTest {
  @Test
  void notification_isSentOnlyAfterAPassedCheck() {
    AtomicBoolean notified = new AtomicBoolean();
    AtomicBoolean isHealthy = new AtomicBoolean();
    AtomicInteger checks = new AtomicInteger();
    try (SystemdWatchdog watchdog =
        new SystemdWatchdog(
            () -> {
              if (checks.incrementAndGet() == 1) {
                throw new IllegalStateException("a failure must not end the checks");
              }
              return isHealthy.get();
            },
            () -> notified.set(true))) {
      watchdog.start(Map.of("WATCHDOG_USEC", "60000"));
      await().until(() -> checks.get() > 3);
      assertThat(notified).isFalse();

      isHealthy.set(true);
      await().untilTrue(notified);
    }
  }
}
