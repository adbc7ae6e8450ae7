package bindery.deploy.fault;

import bindery.deploy.judge.ConsistencyChecker;
import bindery.deploy.testbed.process.FaultRunReport;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Runs the feeders and checking readers of a fault injection run, each on its own thread. The
 * creator closes it.
 */
final class FaultWorkload implements AutoCloseable {
  /** Several feeders, so that log entries combine their batches. More sources would add nothing. */
  static final int FEEDERS = 4;

  private static final int GROUPS = 100;
  private static final long STOP_TIMEOUT_MILLIS = 120_000;

  private final FaultRunReport report;
  private final ConsistencyChecker checker = new ConsistencyChecker(FEEDERS, GROUPS);
  private final List<VersionedGroupFeeder> feeders = new ArrayList<>();
  private final List<VersionedGroupReader> readers = new ArrayList<>();
  private final List<Thread> feeding = new ArrayList<>();
  private final List<Thread> reading = new ArrayList<>();

  private FaultWorkload(FaultCluster cluster, FaultRunReport report, long seed) {
    this.report = report;
    Random random = new Random(seed);
    for (int feeder = 1; feeder <= FEEDERS; feeder++) {
      feeders.add(new VersionedGroupFeeder(feeder, checker, report, random.nextLong()));
    }
    for (int host = 1; host <= FaultCluster.HOSTS; host++) {
      readers.add(new VersionedGroupReader(host, checker, cluster, report, random.nextLong()));
    }
  }

  static FaultWorkload start(FaultCluster cluster, FaultRunReport report, long seed) {
    FaultWorkload workload = new FaultWorkload(cluster, report, seed);
    workload.feeders.forEach(feeder -> workload.feeding.add(startThread(feeder, report)));
    workload.readers.forEach(reader -> workload.reading.add(startThread(reader, report)));
    return workload;
  }

  /** Starts a daemon thread whose failure is a violation. */
  @CanIgnoreReturnValue
  static Thread startThread(Runnable runnable, FaultRunReport report) {
    Thread thread = new Thread(runnable, runnable.getClass().getSimpleName());
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(
        (failed, failure) -> report.violation(failed.getName() + " failed: " + failure));
    thread.start();
    return thread;
  }

  /** Returns the reader that queries a host. */
  VersionedGroupReader reader(int host) {
    return readers.get(host - 1);
  }

  void restartFeeder(int feeder) {
    feeders.get(feeder % FEEDERS).restart();
  }

  /** Stops the feeders after their current batch, and then the readers. */
  void finish() throws InterruptedException {
    feeders.forEach(VersionedGroupFeeder::stop);
    for (Thread thread : feeding) {
      thread.join(STOP_TIMEOUT_MILLIS);
      if (thread.isAlive()) {
        report.violation("a feeder could not deliver its last batch to a healthy cluster");
      }
    }
    readers.forEach(VersionedGroupReader::stop);
    for (Thread thread : reading) {
      thread.join(STOP_TIMEOUT_MILLIS);
    }
  }

  /** Queries all links at every node until each node has answered. */
  void readAll() throws InterruptedException {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_TIMEOUT_MILLIS);
    for (VersionedGroupReader reader : readers) {
      while (!reader.queryAllLinks()) {
        if (System.nanoTime() - deadlineNanos > 0) {
          report.violation("a node of a healthy cluster does not answer queries");
          return;
        }
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }

  @Override
  public void close() {
    feeding.forEach(Thread::interrupt);
    reading.forEach(Thread::interrupt);
  }
}
