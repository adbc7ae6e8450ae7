package bindery.deploy.testbed.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Collects the named counters and guarantee violations of a fault injection run. Thread-safe. */
public final class FaultRunReport {
  /** The prefix of a logged violation. */
  public static final String VIOLATION = "VIOLATION ";

  private static final int VIOLATIONS_MAX = 50;

  private final long startNanos = System.nanoTime();
  private final Map<String, Long> counts = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  public synchronized void increment(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  public synchronized long counter(String name) {
    return counts.getOrDefault(name, 0L);
  }

  /** Logs an event with the time since the run started. */
  public synchronized void log(String text) {
    Duration since = Duration.ofNanos(System.nanoTime() - startNanos);
    System.err.printf("%8.3f %s%n", since.toMillis() / 1_000.0, text);
  }

  /** Records a violation. The first {@value #VIOLATIONS_MAX} are kept, and all are counted. */
  public synchronized void violation(String text) {
    increment("violations");
    if (violations.size() < VIOLATIONS_MAX) {
      violations.add(text);
      log(VIOLATION + text + " (in step " + StepReporter.currentStep() + ")");
    }
  }

  /** Logs a value, and records a violation if it is not the expected one. */
  public void expect(String description, Object expected, Object actual) {
    log(description + ": " + actual);
    if (!expected.equals(actual)) {
      violation(description + ": " + actual + " (expected " + expected + ")");
    }
  }

  /**
   * Waits for a condition and logs it.
   *
   * @return false on timeout
   */
  public boolean await(String description, Duration timeout, Callable<Boolean> condition)
      throws Exception {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
    log(description);
    return true;
  }

  public synchronized boolean isClean() {
    return violations.isEmpty();
  }

  /** Returns all counters on one line. */
  public synchronized String summary() {
    StringBuilder text = new StringBuilder();
    counts.forEach((name, count) -> text.append(name).append('=').append(count).append(' '));
    return text.toString().strip();
  }
}
