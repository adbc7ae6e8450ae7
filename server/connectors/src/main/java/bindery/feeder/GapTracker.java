package bindery.feeder;

import bindery.base.Scheduler;
import bindery.base.VisibleText;
import bindery.model.DhcpTime;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the cluster may have missed updates of the DHCP server, since when, and why. Such
 * a gap stays open until a resync that began after its last cause is complete. Thread-safe.
 */
public final class GapTracker {
  // A greater age is more likely due to a wrong clock, which must not keep the gap open.
  private static final Duration BACKLOG_MAX = Duration.ofMinutes(5);

  private final Scheduler scheduler;

  @GuardedBy("this") private Listener listener = new Listener() {};

  @GuardedBy("this") private @Nullable Gap current;

  @GuardedBy("this") private long gapCount;

  @GuardedBy("this") private long causeCount;

  @GuardedBy("this") private long lastCauseNanos;

  private volatile long lastLossNanos;

  /** An open gap. Its reason has one line. */
  public record Gap(Instant since, String reason) {
    /** Returns the start in seconds since 1970, no earlier than 2000 as the API requires. */
    public long sinceSeconds() {
      return Math.max(since.getEpochSecond(), DhcpTime.EPOCH_UNIX_SECONDS);
    }
  }

  /** Learns when a gap opens and closes. Called with the tracker's lock, so it must not block. */
  public interface Listener {
    /** Reports a new gap. An expected one needs no operator. */
    default void onOpened(Gap gap, boolean isExpected) {}

    default void onClosed(Gap gap) {}
  }

  public GapTracker(Scheduler scheduler) {
    this.scheduler = scheduler;
    lastLossNanos = scheduler.nanoTime();
  }

  public synchronized void setListener(Listener next) {
    listener = next;
  }

  /** Sets the open gap, without a new cause and without calling the listener. */
  public synchronized void restore(Gap gap) {
    current = gap;
  }

  /** Opens a gap for the time before this process started. */
  public void openAtStart() {
    lastLossNanos = scheduler.nanoTime();
    open(
        "the feeder has just started and may have missed earlier lease updates",
        scheduler.instant(),
        /* isExpected= */ true);
  }

  public void open(String reason) {
    open(reason, scheduler.instant(), /* isExpected= */ false);
  }

  /** Opens a gap for a lasting cause, which must not make a failed resync retry sooner. */
  public synchronized void openIfClosed(String reason) {
    if (current == null) {
      open(reason);
    }
  }

  /** Opens a gap because the updates from that time until now may be lost, unless one is open. */
  public void open(String reason, Instant since) {
    lastLossNanos = scheduler.nanoTime();
    open(reason, since, /* isExpected= */ false);
  }

  /**
   * Requires another resync if a grant that arrives now is older than the last loss of updates. Its
   * end may have bypassed the server's queue, and be among the lost ones.
   */
  public void onGrant(Duration age) {
    if (age.compareTo(BACKLOG_MAX) < 0
        && age.toMillis() > (scheduler.nanoTime() - lastLossNanos) / 1_000_000) {
      open("the DHCP server is still sending updates that are older than those that were lost");
    }
  }

  private synchronized void open(String reason, Instant since, boolean isExpected) {
    causeCount++;
    lastCauseNanos = scheduler.nanoTime();
    if (current == null) {
      Gap opened = new Gap(since, VisibleText.of(reason));
      current = opened;
      gapCount++;
      listener.onOpened(opened, isExpected);
    }
  }

  /** Closes the gap after a complete resync, unless a new cause arose during it. */
  public synchronized void closeIfRepaired(long causeCountAtStart) {
    Gap closed = current;
    if (closed != null && causeCount == causeCountAtStart) {
      current = null;
      listener.onClosed(closed);
    }
  }

  public synchronized Optional<Gap> currentGap() {
    return Optional.ofNullable(current);
  }

  /** Returns how many gaps this process has opened. */
  public synchronized long gapCount() {
    return gapCount;
  }

  /** Returns the number of causes so far, including those that arose while a gap was open. */
  public synchronized long causeCount() {
    return causeCount;
  }

  /** Returns the time since the last cause, such as an old update from the server's backlog. */
  public synchronized Duration timeSinceLastCause() {
    return Duration.ofNanos(scheduler.nanoTime() - lastCauseNanos);
  }
}
