package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class BackgroundRunnerTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration NEVER = Duration.ofDays(1);

  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final AtomicInteger runs = new AtomicInteger();

  @AutoClose
  private final BackgroundRunner runner =
      new BackgroundRunner("test", (summary, failure) -> logged.add(summary));

  static Stream<Throwable> failures() {
    return Stream.of(
        new IllegalStateException("broken"),
        new IOException("broken"),
        new InterruptedException("broken"),
        new NoClassDefFoundError("broken"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void repeat_taskKeepsThrowing_isLoggedAndAllTasksContinue(Throwable failure) {
    AtomicInteger otherRuns = new AtomicInteger();
    runner.repeat(
        "bad",
        Duration.ZERO,
        SHORT,
        () -> {
          runs.incrementAndGet();
          if (failure instanceof Error error) {
            throw error;
          }
          throw (Exception) failure;
        });
    runner.repeat("good", Duration.ZERO, SHORT, otherRuns::incrementAndGet);

    await().until(() -> runs.get() > 5 && otherRuns.get() > 5);
    assertThat(logged).containsOnly("task=bad " + failure);
  }

  @Test
  void repeat_loggingThrows_stillRepeats() {
    try (BackgroundRunner unlogged =
        new BackgroundRunner("test", (summary, failure) -> fail(new IllegalStateException()))) {
      unlogged.repeat("bad", Duration.ZERO, SHORT, () -> countAndFail());

      await().until(() -> runs.get() > 1);
    }
  }

  @Test
  void repeatAfterReturnedDelay_retriesAfterFailuresAndThenUsesTheReturnedDelay() throws Exception {
    runner.repeatAfterReturnedDelay(
        "task",
        SHORT,
        () -> {
          if (runs.incrementAndGet() < 3) {
            throw new IOException("not yet");
          }
          return NEVER;
        });

    await().until(() -> runs.get() >= 3);
    runner.schedule("later", SHORT.multipliedBy(20), () -> {}).get();
    assertThat(runs).hasValue(3);
  }

  @Test
  void schedule_taskThrows_isLogged() throws Exception {
    runner.schedule("once", SHORT, this::countAndFail).get();

    assertThat(logged).singleElement().asString().startsWith("task=once ");
  }

  @Test
  void close_interruptsTheTaskWithoutLoggingAndRefusesNewOnes() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    runner.repeat(
        "blocked",
        Duration.ZERO,
        SHORT,
        () -> {
          started.countDown();
          new CountDownLatch(1).await();
        });
    started.await();

    runner.close();

    assertThat(runner.awaitTermination(Duration.ofMinutes(1))).isTrue();
    assertThat(logged).isEmpty();
    runner.runIsolated("step", runs::incrementAndGet);
    assertThat(runs).hasValue(0);
    assertThatThrownBy(() -> runner.schedule("late", SHORT, () -> {}).get())
        .isInstanceOf(RejectedExecutionException.class);
  }

  private void countAndFail() {
    runs.incrementAndGet();
    fail(new IllegalStateException("broken"));
  }

  private static void fail(RuntimeException failure) {
    throw failure;
  }
}
