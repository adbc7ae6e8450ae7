package bindery.simulator.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.BackgroundRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class EventLoopTest {
  private final EventLoop loop = new EventLoop();
  private final Program program = loop.newProgram("program", loop.clock(() -> 0));
  private final List<String> log = new ArrayList<>();

  private interface Blocking {
    void run() throws InterruptedException;
  }

  @AfterEach
  void close() {
    loop.close();
  }

  private void note(String what) {
    log.add(what + " at " + loop.millis());
  }

  private Thread start(Blocking body) {
    Thread thread =
        program.newThread(
            "test",
            () -> {
              try {
                body.run();
              } catch (InterruptedException e) {
                note("interrupted");
              }
            });
    thread.start();
    return thread;
  }

  private void schedule(BackgroundRunner runner, String name, long millis) {
    var unused = runner.schedule(name, Duration.ofMillis(millis), () -> note(name));
  }

  @Test
  void runDue_shortAndLongTimers_movesTheClockOnlyForShortOnes() {
    BackgroundRunner runner = program.newRunner("timers");
    schedule(runner, "long", 101);
    schedule(runner, "short", 100);
    program.post(() -> note("message"));

    loop.runDue(0);
    assertThat(log).containsExactly("message at 0", "short at 100");
    loop.runDue(30_000);
    assertThat(log).endsWith("long at 30000");
  }

  @Test
  void await_inARunnersTask_letsOtherTasksRunUntilTheSignal() {
    Object monitor = new Object();
    var unused =
        program
            .newRunner("blocking")
            .schedule(
                "wait",
                Duration.ZERO,
                () -> {
                  synchronized (monitor) {
                    program.await(monitor, 60_000);
                  }
                  note("woken");
                });
    start(
        () -> {
          program.sleep(Duration.ofSeconds(1));
          synchronized (monitor) {
            program.signalAll(monitor);
          }
          note("signaled");
        });

    loop.runDue(0);
    assertThat(log).isEmpty();
    loop.runDue(1_000);
    assertThat(log).containsExactly("signaled at 1000", "woken at 1000");
  }

  @Test
  void interrupt_sleepingThread_endsItsSleep() {
    Thread thread = start(() -> program.sleep(Duration.ofHours(1)));
    loop.runDue(0);

    thread.interrupt();
    loop.runDue(5);

    assertThat(log).containsExactly("interrupted at 5");
  }

  @Test
  void kill_programWithTimersAndThreads_runsNoneOfThemAgain() throws InterruptedException {
    schedule(program.newRunner("timers"), "timer", 1_000);
    Thread thread =
        start(
            () -> {
              program.sleep(Duration.ofSeconds(1));
              note("slept");
            });
    loop.runDue(0);

    program.kill();
    loop.runDue(2_000);

    thread.join(Duration.ofMinutes(1).toMillis());
    assertThat(thread.isAlive()).isFalse();
    assertThat(log).isEmpty();
    assertThat(loop.failures()).isEmpty();
  }

  @Test
  void runDue_taskThrows_reportsItAndContinues() {
    program.post(
        () -> {
          throw new IllegalStateException("broken");
        });
    program.post(() -> note("next"));

    loop.runDue(0);

    assertThat(loop.failures()).singleElement().asString().contains("broken");
    assertThat(log).containsExactly("next at 0");
  }

  @Test
  void runDue_tasksThatNeverEnd_throws() {
    program.newRunner("busy").repeat("busy", Duration.ZERO, Duration.ofMillis(1), () -> {});

    assertThatThrownBy(() -> loop.runDue(0)).hasMessageContaining("the tasks do not end");
  }

  @Test
  void instant_hostWithAWrongClock_differsButNanoTimeDoesNot() {
    Program ahead = loop.newProgram("ahead", loop.clock(() -> 60));

    assertThat(Duration.between(program.instant(), ahead.instant())).hasSeconds(60);
    assertThat(ahead.nanoTime()).isEqualTo(program.nanoTime());
  }
}
