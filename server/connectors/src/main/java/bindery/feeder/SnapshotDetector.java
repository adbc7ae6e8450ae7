package bindery.feeder;

import bindery.base.Scheduler;
import bindery.v1.CheckFeederResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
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
 * <p>A running feeder keeps three numbers in a file: its last session, the host's time, and the
 * time that it may have confirmed, as in {@code 4711 1800000005 1800000000}. The disk has gone back
 * if the cluster has confirmations from well after both times, and its last session was of a feeder
 * with this file. A feeder on another host also confirms history without writing the file, so its
 * sessions are no evidence.
 *
 * <p>The times advance also while the cluster is down, because the feeder confirms the whole outage
 * at once when it ends. They are seconds since 1970. Thread-safe.
 */
final class SnapshotDetector {
  static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDetector.class);
  // Allows for a slow disk, and for a crash just before a save.
  private static final long BEHIND_SECONDS_MAX = 60;
  // A snapshot lacks the rows that the server's host had not yet written to its disk.
  private static final long UNSYNCED_SECONDS_MAX = 120;
  private static final Pattern CONTENT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18})\n");

  private final StateFile file;
  private final LongPredicate isOwnInstance;
  private final Scheduler scheduler;
  private final Object fileLock = new Object();

  @GuardedBy("this") private long session; // 0 while the file must keep its content

  @GuardedBy("this") private long confirmedUntil;

  @GuardedBy("this") private long confirmedNanos;

  /**
   * Creates the detector without reading the file.
   *
   * @param isOwnInstance says whether a feeder with this file has chosen an instance number
   */
  SnapshotDetector(Path file, LongPredicate isOwnInstance, Scheduler scheduler) {
    this.file = new StateFile(file.toAbsolutePath());
    this.isOwnInstance = isOwnInstance;
    this.scheduler = scheduler;
    confirmedNanos = scheduler.nanoTime();
  }

  /**
   * Returns by how much the disk has gone back; empty if there is no evidence, or no lost grant.
   *
   * @param previous the cluster's state before the first session of this run
   */
  Optional<Duration> findLostTime(CheckFeederResponse previous) {
    Matcher saved = CONTENT.matcher(read());
    // An earlier run could neither update nor delete the file in a read-only directory.
    if (!saved.matches() || !Files.isWritable(file.path().resolveSibling("."))) {
      return Optional.empty();
    }
    boolean isSameSession = previous.getSession() == Long.parseLong(saved.group(1));
    long hostTime = Long.parseLong(saved.group(2));
    // A hold makes history unknown from the last grant, which can be days ago on a quiet server.
    if (isSameSession
        && previous.hasGrants()
        && previous.getGrants().getNewestCltt() < hostTime - UNSYNCED_SECONDS_MAX) {
      return Optional.empty();
    }
    // The session may have changed since the snapshot, and a restarted node forgets the instance.
    boolean isOwn = isSameSession || isOwnInstance.test(previous.getInstance());
    // The host's clock may have been behind the cluster's, or the confirmations may have lagged.
    long behind = previous.getConfirmedUntil() - Math.max(hostTime, Long.parseLong(saved.group(3)));
    return isOwn && behind > BEHIND_SECONDS_MAX
        ? Optional.of(Duration.ofSeconds(behind))
        : Optional.empty();
  }

  private String read() {
    try {
      return file.read().orElse("");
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

  private synchronized Optional<String> format() {
    long elapsed = TimeUnit.NANOSECONDS.toSeconds(scheduler.nanoTime() - confirmedNanos);
    long hostTime = scheduler.instant().getEpochSecond();
    return session == 0
        ? Optional.empty()
        : Optional.of(session + " " + hostTime + " " + (confirmedUntil + elapsed) + "\n");
  }

  /** Stores the session and the times. Blocks on the write. */
  void save() {
    synchronized (fileLock) {
      format().ifPresent(text -> file.save(text, SnapshotDetector::onSaveFailed));
    }
  }

  private static void onSaveFailed(Path file, String reason) {
    if (Thread.currentThread().isInterrupted()) {
      return; // the feeder stops, so the old time stays right
    }
    var unused = file.toFile().delete(); // its old time would look like a snapshot
    LOG.warn(
        "event=position_not_saved cannot write {}: {}; feeding continues, but the feeder may"
            + " not notice if this host returns to a snapshot; check the space and"
            + " permissions of its directory",
        file,
        reason);
  }
}
