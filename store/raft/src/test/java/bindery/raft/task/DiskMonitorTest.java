package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.TestCluster;
import bindery.raft.task.DiskMonitor.Kind;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DiskMonitorTest {
  private final AtomicLong nanos = new AtomicLong();
  private Duration writeDuration = Duration.ZERO;
  private long usable = 1_000;
  private @Nullable IOException failure;
  private int writes;

  private final DiskProbe disk =
      new DiskProbe() {
        @Override
        public void writeAndSync() throws IOException {
          writes++;
          nanos.addAndGet(writeDuration.toNanos());
          if (failure != null) {
            throw failure;
          }
        }

        @Override
        public long usableBytes() {
          return usable;
        }
      };

  private DiskMonitor monitor(DiskProbe probe, long freeBytesMin) {
    return new DiskMonitor(probe, "n1", Duration.ofMillis(500), freeBytesMin, nanos::get);
  }

  private static Optional<Kind> kind(DiskMonitor monitor) {
    return monitor.problem().map(DiskMonitor.Problem::kind);
  }

  @Test
  void check_healthyDisk_writesEveryTenSecondsAndAlwaysReadsFreeSpace() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      for (int second = 0; second < 30; second++) {
        usable = second;
        monitor.check();
        assertThat(monitor.usableBytes()).isEqualTo(second);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      }
      assertThat(writes).isEqualTo(3);
    }
  }

  @Test
  void check_logWriteStalled_writesEachTime() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      AtomicLong unsynced = new AtomicLong(-1);
      monitor.watchLog(unsynced::get);
      monitor.check();
      for (long entry = 7; entry < 12; entry++) { // each entry is fsynced before the next check
        unsynced.set(entry);
        monitor.check();
      }
      assertThat(writes).isEqualTo(1);
      monitor.check();
      monitor.check();
      assertThat(writes).isEqualTo(3);
    }
  }

  @Test
  void check_unhealthyDisk_writesEachTimeUntilRecovered() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      failure = new IOException("Input/output error");
      monitor.check();
      monitor.check();
      assertThat(kind(monitor)).contains(Kind.FAILING);
      failure = null;
      monitor.check();
      assertThat(monitor.problem()).isEmpty();
      monitor.check();
      assertThat(writes).isEqualTo(3);
    }
  }

  @Test
  void problem_slowSync_isReportedForAMinute() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      writeDuration = Duration.ofMillis(1_990);
      monitor.probeWrite();
      assertThat(monitor.problem()).isEmpty();
      writeDuration = Duration.ofMillis(3_200);
      monitor.probeWrite();
      writeDuration = Duration.ofMillis(3);
      monitor.probeWrite();
      assertThat(monitor.problem().orElseThrow().text())
          .contains("took 3.2 s", "expected at most 2.0 s");
      assertThat(monitor.isUnhealthy()).isTrue();
      nanos.addAndGet(Duration.ofSeconds(59).toNanos());
      assertThat(kind(monitor)).contains(Kind.SLOW);
      nanos.addAndGet(Duration.ofSeconds(2).toNanos());
      assertThat(monitor.problem()).isEmpty();
    }
  }

  @Test
  void problem_hangingSync_isReportedWhileItHangs() {
    CountDownLatch started = new CountDownLatch(1);
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    DiskProbe stalling =
        new DiskProbe() {
          @Override
          public void writeAndSync() {
            started.countDown();
            stalled.join();
          }

          @Override
          public long usableBytes() {
            return usable;
          }
        };
    try (DiskMonitor monitor = monitor(stalling, 0)) {
      monitor.start();
      await().atMost(TestCluster.TIMEOUT).until(() -> started.getCount() == 0);
      assertThat(monitor.problem()).isEmpty();
      nanos.addAndGet(Duration.ofMillis(2_500).toNanos());
      assertThat(monitor.problem().orElseThrow().text()).contains("for 2.5 s");
      assertThat(monitor.probeNanos()).isEqualTo(Duration.ofMillis(2_500).toNanos());
    } finally {
      stalled.complete(null);
    }
  }

  @Test
  void problem_freeSpaceBelowMinimum_isLow() {
    try (DiskMonitor monitor = monitor(disk, 1_000);
        DiskMonitor unbounded = monitor(disk, 0)) {
      assertThat(monitor.problem()).as("before the first test write").isEmpty();
      monitor.probeWrite();
      assertThat(monitor.problem()).isEmpty();
      usable = 999;
      monitor.probeWrite();
      assertThat(kind(monitor)).contains(Kind.LOW);
      assertThat(monitor.problem().orElseThrow().text())
          .contains("raft.free-space-min", "free disk space");
      writeDuration = Duration.ofSeconds(3);
      monitor.probeWrite();
      assertThat(kind(monitor))
          .as("a fatal problem takes precedence over a slow write")
          .contains(Kind.LOW);
      writeDuration = Duration.ZERO;
      usable = 0;
      unbounded.probeWrite();
      assertThat(unbounded.problem()).isEmpty();
    }
  }

  @Test
  void problem_tooManyOpenFiles_doesNotBlameTheDisk() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      failure = new FileSystemException("/data/probe", null, "Too many open files");
      monitor.probeWrite();
      assertThat(kind(monitor)).contains(Kind.NO_FILES);
      assertThat(monitor.problem().orElseThrow().text())
          .contains("too many open files", "LimitNOFILE", "ulimit -Hn")
          .doesNotContain("disk");
    }
  }

  @Test
  void problem_syncFails_isReportedUntilOneSucceeds() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      failure = new IOException("No space left on device");
      monitor.probeWrite();
      assertThat(kind(monitor)).contains(Kind.FAILING);
      assertThat(monitor.problem().orElseThrow().text()).contains("No space left on device");
      failure = null;
      monitor.probeWrite();
      assertThat(monitor.problem()).isEmpty();
    }
  }

  @Test
  void isOutOfFiles_failuresForFifteenSeconds_isTrueUntilAFileOpens() {
    try (DiskMonitor monitor = monitor(disk, 0)) {
      failure = new FileSystemException("probe", null, "Too many open files");
      for (int second = 0; second < 15; second++) {
        monitor.check();
        assertThat(monitor.isOutOfFiles()).isFalse();
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      }
      assertThat(monitor.isOutOfFiles()).isTrue();

      failure = null;
      monitor.check();
      assertThat(monitor.isOutOfFiles()).isFalse();
    }
  }
}
