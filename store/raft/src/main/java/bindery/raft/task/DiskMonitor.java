package bindery.raft.task;

import bindery.base.BackgroundRunner;
import bindery.base.FileShortage;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes this node's disk in the background and reports when it is slow, failing or low on space. A
 * write is slow if it takes longer than two election timeouts (at least 2 s). Running out of file
 * descriptors is reported separately.
 *
 * <p>A leader acknowledges only what it has fsynced, so its stalled disk stalls the cluster while
 * its heartbeats prevent an election. A leader with an unhealthy disk therefore transfers
 * leadership. A disk counts as slow for a minute after a slow write, so that leadership does not
 * flap.
 *
 * <p>Free space is checked every second. A test write of 4 KiB runs every second while a log write
 * is pending or the disk is unhealthy, and otherwise every 10 s, because each fsync forces other
 * writes too.
 *
 * <p>Thread-safe. Only the monitor's own thread blocks.
 *
 * <p>Low space does not affect readiness: equal disks fill together, and each node can still
 * answer.
 */
public final class DiskMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
  private static final Duration SYNC_LIMIT_MIN = Duration.ofSeconds(2);
  private static final Duration SLOW_FOR = Duration.ofMinutes(1);
  private static final Duration HEALTHY_PROBE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration OUT_OF_FILES_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double BYTES_PER_MEBIBYTE = 1 << 20;

  private final DiskProbe probe;
  private final long syncLimitNanos;
  private final long freeBytesMin;
  private final LongSupplier nanoTime;
  private final BackgroundRunner runner;

  // Written only by the runner's thread.
  private volatile @Nullable Long probeStartNanos; // of the running probe
  private volatile long durationNanos;
  private volatile @Nullable SlowProbe lastSlowProbe;
  private volatile long usableBytes = -1; // -1 before the first probe
  private volatile @Nullable Problem failure; // of the last probe
  private volatile @Nullable Long outOfFilesSinceNanos; // since when no file can be opened
  private @Nullable Long lastProbeNanos;
  private long lastUnsyncedIndex = -1;
  // Supplies the oldest log entry that is not fsynced yet, or -1.
  private volatile LongSupplier oldestUnsyncedIndex = () -> -1;
  // Confined to the thread that logs.
  private @Nullable Kind loggedKind;

  enum Kind {
    /** A write is too slow, or was within the last minute. */
    SLOW,
    FAILING,
    NO_FILES,
    LOW
  }

  /**
   * A disk problem.
   *
   * @param text states what was measured, what was expected and what to do
   */
  public record Problem(Kind kind, String text) {}

  private record SlowProbe(long endedNanos, long durationNanos) {}

  /** Creates a monitor without starting it. A {@code freeBytesMin} of 0 disables that check. */
  public DiskMonitor(
      DiskProbe probe,
      String node,
      Duration electionTimeout,
      long freeBytesMin,
      LongSupplier nanoTime) {
    this.probe = probe;
    this.freeBytesMin = freeBytesMin;
    this.nanoTime = nanoTime;
    Duration twoTimeouts = electionTimeout.multipliedBy(2);
    syncLimitNanos =
        (twoTimeouts.compareTo(SYNC_LIMIT_MIN) > 0 ? twoTimeouts : SYNC_LIMIT_MIN).toNanos();
    runner = new BackgroundRunner("raft-disk-" + node);
  }

  public void start() {
    runner.repeat("disk-check", Duration.ZERO, CHECK_INTERVAL, this::check);
  }

  /** Starts watching log writes. The supplier gives the oldest entry not yet fsynced, or -1. */
  public void watchLog(LongSupplier unsynced) {
    oldestUnsyncedIndex = unsynced;
  }

  void check() {
    long unsynced = oldestUnsyncedIndex.getAsLong();
    boolean isLogStalled = unsynced >= 0 && unsynced == lastUnsyncedIndex;
    lastUnsyncedIndex = unsynced;
    Long lastProbe = lastProbeNanos;
    if (isLogStalled
        || lastProbe == null
        || nanoTime.getAsLong() - lastProbe >= HEALTHY_PROBE_INTERVAL.toNanos()
        || problem().isPresent()) {
      probeWrite();
      return;
    }
    try {
      usableBytes = probe.usableBytes();
    } catch (IOException | RuntimeException e) {
      failure = toProblem(e);
    }
  }

  /** Runs a test write and blocks until it ends. The runner's thread only. */
  void probeWrite() {
    long start = nanoTime.getAsLong();
    lastProbeNanos = start;
    probeStartNanos = start;
    Problem error = null;
    try {
      probe.writeAndSync();
      usableBytes = probe.usableBytes();
    } catch (IOException | RuntimeException e) {
      error = toProblem(e);
    }
    long now = nanoTime.getAsLong();
    failure = error;
    if (error == null || error.kind() != Kind.NO_FILES) {
      outOfFilesSinceNanos = null;
    } else if (outOfFilesSinceNanos == null) {
      outOfFilesSinceNanos = now;
    }
    durationNanos = now - start;
    if (now - start > syncLimitNanos) {
      lastSlowProbe = new SlowProbe(now, now - start);
    }
    probeStartNanos = null;
  }

  /** Returns the duration of the last probe, or of the running one if that is longer. */
  public long probeNanos() {
    Long start = probeStartNanos;
    return start == null ? durationNanos : Math.max(durationNanos, nanoTime.getAsLong() - start);
  }

  /** Returns the free space at the last probe, or -1 before the first. */
  public long usableBytes() {
    return usableBytes;
  }

  /** Returns the most severe current problem, if any. */
  public Optional<Problem> problem() {
    long now = nanoTime.getAsLong();
    Long start = probeStartNanos;
    if (start != null && now - start > syncLimitNanos) {
      return Optional.of(
          slowProblem(
              "a test write to this node's disk has been pending for " + seconds(now - start)));
    }
    Problem error = failure;
    if (error != null) {
      return Optional.of(error);
    }
    long free = usableBytes;
    if (free >= 0 && free < freeBytesMin) {
      return Optional.of(
          new Problem(
              Kind.LOW,
              String.format(
                  "the disk of this node's data directory has only %s free (expected at least %s,"
                      + " set by raft.free-space-min); free disk space, because the node exits"
                      + " when the disk is full",
                  mebibytes(free), mebibytes(freeBytesMin))));
    }
    SlowProbe last = lastSlowProbe;
    if (last != null && now - last.endedNanos() <= SLOW_FOR.toNanos()) {
      return Optional.of(
          slowProblem(
              "a test write to this node's disk "
                  + seconds(now - last.endedNanos())
                  + " ago took "
                  + seconds(last.durationNanos())));
    }
    return Optional.empty();
  }

  private static Problem toProblem(Exception e) {
    return FileShortage.isCauseOf(e)
        ? new Problem(Kind.NO_FILES, FileShortage.REMEDY)
        : new Problem(
            Kind.FAILING,
            "cannot write to this node's disk: "
                + e.getMessage()
                + "; free disk space, or replace the disk");
  }

  private Problem slowProblem(String description) {
    return new Problem(
        Kind.SLOW,
        description
            + " (expected at most "
            + seconds(syncLimitNanos)
            + "); check the disk's load and health");
  }

  private static String seconds(long valueNanos) {
    return String.format(Locale.ROOT, "%.1f s", valueNanos / NANOS_PER_SECOND);
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / BYTES_PER_MEBIBYTE);
  }

  /**
   * Returns whether file descriptors have been exhausted for so long that the node must exit. Ratis
   * abandons an election if it cannot open a file, and starts no other.
   */
  boolean isOutOfFiles() {
    Long since = outOfFilesSinceNanos;
    return since != null && nanoTime.getAsLong() - since >= OUT_OF_FILES_TIMEOUT.toNanos();
  }

  public boolean isUnhealthy() {
    return problem().isPresent();
  }

  /** Logs the current problem if it has changed. Call from one thread only. */
  void logChanges() {
    Optional<Problem> current = problem();
    Kind kind = current.map(Problem::kind).orElse(null);
    if (kind != loggedKind) {
      loggedKind = kind;
      if (current.isPresent()) {
        LOG.warn("event={} {}", event(current.get().kind()), current.get().text());
      } else {
        LOG.info("event=disk-well this node's disk is healthy again");
      }
    }
  }

  private static String event(Kind kind) {
    return switch (kind) {
      case SLOW -> "disk-slow";
      case FAILING -> "disk-failing";
      case NO_FILES -> "open_files_exhausted";
      case LOW -> "disk-low";
    };
  }

  @Override
  public void close() {
    runner.close();
  }
}
