package bindery.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a deadlocked process logs its stacks and exits, and that no other process does. */
final class DeadlockDetectorTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path directory = Path.of("");

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private static ProcessBuilder deadlocked(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(DeadlockedProcess.class.getName());
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }

  private Path log() {
    return directory.resolve("log");
  }

  private Process start(ProcessBuilder builder) throws IOException {
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /** Returns the lines about the deadlock, after checking them and the exit code. */
  private List<String> assertHaltsWithStacks(String... arguments) throws Exception {
    Process process = start(deadlocked(arguments).redirectError(log().toFile()));
    boolean hasExited = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

    String output = Files.readString(log());
    assertThat(hasExited).as(output).isTrue();
    assertThat(process.exitValue()).as(output).isEqualTo(1);
    List<String> lines = output.lines().filter(line -> line.contains("event=deadlock ")).toList();
    assertThat(lines)
        .as(output)
        .satisfiesExactly(
            line -> assertThat(line).contains("first", "takeMonitorThenLock", "Thread.run"),
            line -> assertThat(line).contains("second", "takeLockThenMonitor", "Thread.run"));
    return lines;
  }

  @Test
  @Tag("slow")
  void node_isDeadlocked_logsTheStacksAndHalts() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("bindery", "node", "--log-format=json"));
    arguments.add("--data=" + directory.resolve("data"));
    for (String listener : List.of("raft", "api", "http", "leasequery")) {
      arguments.add("--" + listener + "-listen=" + FreePorts.nextAddress());
    }

    assertThat(assertHaltsWithStacks(arguments.toArray(String[]::new)))
        .allMatch(line -> line.startsWith("{") && line.contains("\"level\":\"ERROR\""));
  }

  @Test
  @Tag("slow")
  void feeder_isDeadlocked_logsTheStacksAndHalts() throws Exception {
    Path leases = Files.createFile(directory.resolve("dhcpd6.leases"));

    List<String> lines =
        assertHaltsWithStacks(
            "bindery",
            "feed",
            "dhcpd",
            leases.toString(),
            "--follow",
            "--source=dhcpd1",
            "--position=" + directory.resolve("position"),
            "--server=" + FreePorts.nextAddress());

    assertThat(lines.get(0)).contains("ERROR", "thread=\"first\"", "owner=\"second\"");
  }

  @Test
  @Tag("slow")
  void logQueue_isPartOfTheDeadlock_stacksAreWrittenDirectly() throws Exception {
    assertThat(assertHaltsWithStacks("log-queue"))
        .allMatch(line -> line.startsWith("Error: event=deadlock "));
  }

  @Test
  @Tag("slow")
  void standardError_isNotRead_processStillHalts() throws Exception {
    Process process = start(deadlocked("full-stderr"));

    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isEqualTo(1);
  }

  // One thread waits without a limit. The other can give up, which ends the cycle.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cycle_withATimedOrInterruptibleWait_isNotReported(boolean isTimed) throws Exception {
    Lock one = new ReentrantLock();
    Lock other = new ReentrantLock();
    CyclicBarrier bothHoldOne = new CyclicBarrier(2);
    List<List<String>> reports = new ArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (DeadlockDetector detector = new DeadlockDetector(reports::add)) {
      holdAndAcquire(threads, one, bothHoldOne, () -> lock(other));
      holdAndAcquire(
          threads,
          other,
          bothHoldOne,
          () -> isTimed ? one.tryLock(1, TimeUnit.HOURS) : lockInterruptibly(one));
      await()
          .atMost(TIMEOUT)
          .until(() -> ManagementFactory.getThreadMXBean().findDeadlockedThreads() != null);

      detector.check();
      detector.check();
    } finally {
      threads.shutdownNow();
    }

    assertThat(reports).isEmpty();
    assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  private static void holdAndAcquire(
      ExecutorService threads, Lock held, CyclicBarrier bothHoldOne, Callable<Boolean> acquire) {
    var unused =
        threads.submit(
            () -> {
              held.lock();
              try {
                bothHoldOne.await();
                return acquire.call();
              } finally {
                held.unlock();
              }
            });
  }

  private static boolean lock(Lock lock) {
    lock.lock();
    return true;
  }

  private static boolean lockInterruptibly(Lock lock) throws InterruptedException {
    lock.lockInterruptibly();
    return true;
  }
}
