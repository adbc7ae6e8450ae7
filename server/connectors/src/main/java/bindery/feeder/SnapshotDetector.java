package bindery.feeder;

import bindery.base.DurableFiles;
import bindery.base.Scheduler;
import bindery.model.LineLimit;
import bindery.v1.CheckFeederResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the feeder's disk has returned to a snapshot or a backup. All other state of the
 * feeder returns with it, so only the cluster can show that.
 *
 * <p>A running feeder keeps its last session and the current time in a file, as in {@code 4711
 * 1800000000}. The disk has gone back if the cluster has confirmations from well after that time,
 * and its last session was of a feeder with this file. A feeder on another host, or of version
 * 1.0.0, also confirms history without writing the file, so its sessions are no evidence.
 *
 * <p>The time advances also while the cluster is down, because the feeder confirms the whole outage
 * at once when it ends. Times are seconds since 1970. Thread-safe.
 */
final class SnapshotDetector {
  static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDetector.class);
  // Allows for a slow disk, and for a crash just before a save.
  private static final long BEHIND_SECONDS_MAX = 60;
  private static final int FILE_BYTES_MAX = 64;
  private static final Pattern CONTENT = Pattern.compile("(\\d{1,18}) (\\d{1,18})\n");

  private final Path file;
  private final LongPredicate isOwnInstance;
  private final Scheduler scheduler;
  private final LineLimit logLimit;
  private final Object fileLock = new Object();

  @GuardedBy("this")
  private long session; // 0 while the file must keep its content

  @GuardedBy("this")
  private long confirmedUntil;

  @GuardedBy("this")
  private long confirmedNanos;

  /**
   * Creates the detector without reading the file.
   *
   * @param isOwnInstance says whether a feeder with this file has chosen an instance number
   */
  SnapshotDetector(Path file, LongPredicate isOwnInstance, Scheduler scheduler) {
    this.file = file.toAbsolutePath();
    this.isOwnInstance = isOwnInstance;
    this.scheduler = scheduler;
    logLimit = new LineLimit(1, Duration.ofHours(1), scheduler::nanoTime);
    confirmedNanos = scheduler.nanoTime();
  }

  /**
   * Returns by how much the disk has gone back; empty if there is no evidence for that.
   *
   * @param previous the cluster's state before the first session of this run
   */
  Optional<Duration> findLostTime(CheckFeederResponse previous) {
    Matcher saved = CONTENT.matcher(read());
    // An earlier run could neither update nor delete the file in a read-only directory.
    if (!saved.matches() || !Files.isWritable(file.resolveSibling("."))) {
      return Optional.empty();
    }
    // The session may have changed since the snapshot, and a restarted node forgets the instance.
    boolean isOwn =
        previous.getSession() == Long.parseLong(saved.group(1))
            || isOwnInstance.test(previous.getInstance());
    long behind = previous.getConfirmedUntil() - Long.parseLong(saved.group(2));
    return isOwn && behind > BEHIND_SECONDS_MAX
        ? Optional.of(Duration.ofSeconds(behind))
        : Optional.empty();
  }

  private String read() {
    try (InputStream content = Files.newInputStream(file)) {
      return new String(content.readNBytes(FILE_BYTES_MAX), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      LOG.debug("cannot check for a return to a snapshot: {}", e.toString());
      return "";
    }
  }

  /** Notes the feeder's session. The first call lets {@link #save} replace the evidence. */
  synchronized void onSession(long id) {
    session = id;
  }

  /** Notes the time up to which the cluster has confirmations under the feeder's name. */
  synchronized void onConfirmed(long until) {
    if (until != confirmedUntil) {
      confirmedUntil = until;
      confirmedNanos = scheduler.nanoTime();
    }
  }

  // The host's clock may be behind the cluster's, and the confirmations may lag. The later of the
  // two times avoids a false alarm in either case.
  private synchronized Optional<String> format() {
    long elapsed = TimeUnit.NANOSECONDS.toSeconds(scheduler.nanoTime() - confirmedNanos);
    long now = Math.max(scheduler.instant().getEpochSecond(), confirmedUntil + elapsed);
    return session == 0 ? Optional.empty() : Optional.of(session + " " + now + "\n");
  }

  /** Stores the session and the time. Blocks on the write. */
  void save() {
    synchronized (fileLock) {
      try {
        Optional<String> content = format();
        if (content.isPresent()) {
          DurableFiles.write(file, content.get());
        }
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          return; // the feeder stops, so the old time stays right
        }
        var unused = file.toFile().delete(); // its old time would look like a snapshot
        if (logLimit.admits()) {
          LOG.warn(
              "event=position_not_saved cannot write {}: {}; feeding continues, but the feeder may"
                  + " not notice if this host returns to a snapshot; check the space and"
                  + " permissions of its directory",
              file,
              e.toString());
        }
      }
    }
  }
}
