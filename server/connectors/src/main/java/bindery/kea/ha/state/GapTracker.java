package bindery.kea.ha.state;

import bindery.base.InputFiles;
import bindery.base.Scheduler;
import bindery.base.VisibleText;
import bindery.feeder.StateFile;
import bindery.model.DhcpTime;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether the cluster may have missed lease updates from Kea, since when, and why. Such a
 * gap stays open until a reconciliation that started after its last cause succeeds. It is stored in
 * a file, so it survives a restart.
 *
 * <pre>{@code
 * since 2026-11-28T10:15:30Z
 * reason no acknowledgement within 2 s
 * }</pre>
 *
 * <p>A second file, {@code epoch}, stores the feeder's last epoch. Thread-safe.
 */
public final class GapTracker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GapTracker.class);

  // A greater age is more likely due to a wrong clock, which must not keep the gap open.
  private static final Duration BACKLOG_MAX = Duration.ofMinutes(5);

  private final Scheduler scheduler;
  private final StateFile file;
  private final StateFile epochFile;
  private final HaMetrics metrics;
  private final AsyncFileWriter writer;

  @GuardedBy("this") private @Nullable Gap current;

  @GuardedBy("this") private long causeCount;

  @GuardedBy("this") private boolean isInherited; // whether an earlier run opened the current gap

  @GuardedBy("this") private long lastCauseNanos;

  private volatile long lastLossNanos;

  public record Gap(Instant since, String reason) {
    /** Returns the start in seconds since 1970, no earlier than 2000 as the API requires. */
    public long sinceSeconds() {
      return Math.max(since.getEpochSecond(), DhcpTime.EPOCH_UNIX_SECONDS);
    }
  }

  /** Loads the gap left by an earlier run, if any. */
  public GapTracker(Path directory, HaMetrics metrics, Scheduler scheduler) throws IOException {
    this.scheduler = scheduler;
    lastLossNanos = scheduler.nanoTime();
    Files.createDirectories(directory);
    file = new StateFile(directory.resolve("gap"));
    epochFile = new StateFile(directory.resolve("epoch"));
    this.metrics = metrics;
    writer = new AsyncFileWriter("kea-gaps", scheduler);
    current = read(file).map(GapTracker::parse).orElse(null);
    if (current != null) {
      isInherited = true;
      LOG.warn(
          "event=kea_gap_open lease updates from Kea may be missing since {}: {}; the"
              + " previous run of this feeder left this gap open, and the next complete"
              + " reconciliation with Kea repairs it",
          current.since(),
          current.reason());
    }
    metrics.registerGapAge(() -> currentGap().map(Gap::since), scheduler);
  }

  private static Optional<String> read(StateFile file) throws IOException {
    try {
      return file.read();
    } catch (InputFiles.TooLargeException | CharacterCodingException e) {
      return Optional.of(""); // a damaged file still shows that a gap is open
    }
  }

  private static Gap parse(String text) {
    Instant since = Instant.EPOCH;
    String reason = "reason unknown, because the gap file is damaged";
    for (String line : text.lines().toList()) {
      if (line.startsWith("since ")) {
        try {
          since = Instant.parse(line.substring("since ".length()));
        } catch (DateTimeParseException e) {
          LOG.warn(
              "event=kea_gap_damaged invalid time in the gap file, assuming 1970: {}; this"
                  + " file records since when lease updates from Kea may be missing; the next"
                  + " complete reconciliation with Kea recovers them, so no action is needed",
              line);
        }
      } else if (line.startsWith("reason ")) {
        reason = line.substring("reason ".length());
      }
    }
    return new Gap(since, reason);
  }

  /** Opens a gap for the time before this process started. That needs no operator. */
  public void openAtStart() {
    lastLossNanos = scheduler.nanoTime();
    open(
        "the Kea HA connector has just started and may have missed earlier lease updates",
        scheduler.instant(),
        true);
  }

  public void open(String reason) {
    open(reason, scheduler.instant(), false);
  }

  /** Opens a gap for a lasting cause, which must not make a failed reconciliation retry sooner. */
  public synchronized void openIfClosed(String reason) {
    if (current == null) {
      open(reason);
    }
  }

  /** Opens a gap because the updates from that time until now may be lost, unless one is open. */
  public void open(String reason, Instant since) {
    lastLossNanos = scheduler.nanoTime();
    open(reason, since, false);
  }

  /**
   * Requires another reconciliation if a grant that arrives now is older than the last loss of
   * updates. Its end may have bypassed Kea's queue, and be among the lost ones.
   */
  public void onGrant(Duration age) {
    if (age.compareTo(BACKLOG_MAX) < 0
        && age.toMillis() > (scheduler.nanoTime() - lastLossNanos) / 1_000_000) {
      open("Kea is still sending updates that are older than those that were lost");
    }
  }

  private synchronized void open(String reason, Instant since, boolean isExpected) {
    causeCount++;
    lastCauseNanos = scheduler.nanoTime();
    if (current != null) {
      return;
    }
    current = new Gap(since, VisibleText.of(reason)); // must fit on one line of the file
    metrics.countGap();
    if (isExpected) {
      LOG.info("event=kea_gap_opened {}; reconciling with Kea", reason);
    } else {
      LOG.warn(
          "event=kea_gap_opened {}; leases may be missing or out of date until the next"
              + " reconciliation with Kea, which runs once the cluster acknowledges updates",
          reason);
    }
    Gap opened = current;
    writer.submit(() -> writeFile(opened));
  }

  /**
   * Moves the start of the open gap to the given time, or else to the present. Until then, the
   * other feeder's server served the clients. The gap of an earlier run stays, because that run's
   * grants are unknown.
   */
  public synchronized void onTakeover(Optional<Instant> missingSince) {
    if (current != null && !isInherited) {
      Gap moved =
          new Gap(
              missingSince.orElseGet(scheduler::instant),
              "this feeder has taken over from another program with its name");
      current = moved;
      writer.submit(() -> writeFile(moved));
    }
  }

  /** Keeps the next run from inheriting the gap of a feeder that does not have its name. */
  public synchronized void forgetIdleWait() {
    if (!isInherited) {
      writer.submit(this::deleteFile);
    }
  }

  private void writeFile(Gap opened) {
    file.save(
        "since " + opened.since() + "\nreason " + opened.reason() + "\n",
        (path, reason) ->
            LOG.error(
                "event=kea_gap_unwritten cannot write {}: {}; this file records since when"
                    + " lease updates from Kea may be missing; feeding continues, but a restart"
                    + " would forget this gap; check its directory's space and permissions",
                path,
                reason));
  }

  private void deleteFile() {
    file.delete(
        (path, reason) ->
            LOG.error(
                "event=kea_gap_undeleted cannot delete {}: {}; this file records a gap in"
                    + " Kea's lease updates that is now repaired, so the next start will wrongly"
                    + " report the gap as open; check its directory's permissions",
                path,
                reason));
  }

  /**
   * Returns and stores an epoch above all earlier ones, even if the clock went backwards. Blocks on
   * the write.
   *
   * @param last the last epoch of this process; 0 if none
   */
  public long nextEpoch(long last) {
    AtomicLong stored = new AtomicLong();
    epochFile.load(
        lines -> stored.set(Long.parseLong(String.join(" ", lines).strip())),
        (path, reason) ->
            LOG.warn(
                "event=kea_epoch_unreadable cannot read {}: {}; this file holds the feeder's"
                    + " last epoch (feed session number); continuing with a new epoch based on the"
                    + " current time; check the file",
                path,
                reason));
    long next = Math.max(scheduler.millis(), Math.max(last, stored.get()) + 1);
    epochFile.save(
        next + "\n",
        (path, reason) ->
            LOG.warn(
                "event=kea_epoch_unwritten cannot write {}: {}; this file holds the feeder's"
                    + " last epoch (feed session number); feeding continues, but the cluster may"
                    + " refuse the feeder after a restart if the clock was set back; check its"
                    + " directory's space and permissions",
                path,
                reason));
    return next;
  }

  /**
   * Returns the number of causes so far. Read it before a reconciliation and pass it to {@link
   * #closeIfReconciled}.
   */
  public synchronized long causeCount() {
    return causeCount;
  }

  /** Returns the time since the last cause, such as an old update from Kea's backlog. */
  public synchronized Duration timeSinceLastCause() {
    return Duration.ofNanos(scheduler.nanoTime() - lastCauseNanos);
  }

  /** Closes the gap after a successful reconciliation, unless a new cause arose during it. */
  public synchronized void closeIfReconciled(long causeCountAtStart) {
    Gap closed = current;
    if (closed == null || causeCount != causeCountAtStart) {
      return;
    }
    current = null;
    isInherited = false;
    writer.submit(this::deleteFile);
    LOG.info(
        "event=kea_gap_closed reconciliation with Kea repaired the gap that was open since {}: {}",
        closed.since(),
        closed.reason());
  }

  @Override
  public void close() {
    writer.close();
  }

  public synchronized Optional<Gap> currentGap() {
    return Optional.ofNullable(current);
  }
}
