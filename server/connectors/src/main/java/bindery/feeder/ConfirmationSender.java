package bindery.feeder;

import bindery.v1.Coverage;
import bindery.v1.Item;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms to the cluster for which time the feeder has sent every update of its server. That time
 * begins at the end of the resync that repaired the last gap. The resync itself is not confirmed: a
 * lease that was released in the gap may have expired meanwhile, and its sweep then records an
 * ordinary expiry.
 *
 * <p>All times are on the server's clock. Not thread-safe.
 */
public final class ConfirmationSender {
  // As the start of a confirmation, this makes the cluster continue the feeder's last one.
  private static final Instant CONTINUED = Instant.EPOCH;

  private final Predicate<Item> feed;
  private final GapTracker gaps;
  private Supplier<Optional<ServerUptime>> uptime = Optional::empty;

  private @Nullable Instant since; // null while updates may be missing
  private Instant resumed = Instant.EPOCH;
  private long causeCount;
  private boolean wasLimited;

  /** Creates a sender. The feed queues an item without blocking, or returns false. */
  ConfirmationSender(Predicate<Item> feed, GapTracker gaps) {
    this.feed = feed;
    this.gaps = gaps;
  }

  /**
   * Confirms only times within the server's uptime, whenever the supplier returns one. It returns
   * none if no client is served while the server is down, and must not block.
   */
  public void limitTo(Supplier<Optional<ServerUptime>> serverUptime) {
    uptime = serverUptime;
  }

  /** Continues the confirmations of an earlier run, which has missed nothing until now. */
  public void resume(Instant now) {
    since = CONTINUED;
    resumed = now;
    causeCount = gaps.causeCount();
  }

  /** Confirms nothing until a resync is complete. A new cause of a gap has the same effect. */
  public void stop() {
    since = null;
  }

  void startIfStopped(Instant now, long causeCountAtStart) {
    if (since == null || gaps.causeCount() != causeCount) {
      since = now;
      causeCount = causeCountAtStart;
    }
  }

  /**
   * Confirms the time until the feeder has last found that it lacks no update. If the feed is full,
   * the next confirmation includes this one.
   *
   * @param margin how long before that check an update can have gone unnoticed
   * @return whether an item was sent
   */
  public boolean confirm(Instant checked, Duration margin) {
    Instant start = since;
    if (start == null || gaps.causeCount() != causeCount) {
      return false;
    }
    if (checked.isBefore(start)) {
      start = checked; // the clock was set back
    }
    Instant end = checked.minus(margin);
    Optional<ServerUptime> limit = uptime.get();
    if (limit.isPresent() && start.equals(CONTINUED)) {
      // The cluster would otherwise continue the last confirmation, across any stop of the server.
      start = resumed;
    } else if (limit.isEmpty() && wasLimited) {
      start = end; // the partner may have served clients until it was removed
    }
    wasLimited = limit.isPresent();
    since = start;
    return limit.isPresent() ? sendWithin(limit.get(), start, end) : send(start, end);
  }

  // An item is due even if it confirms nothing new, because the source becomes silent without one.
  // The cluster records the time between its last confirmation and the item's start as a gap.
  private boolean sendWithin(ServerUptime limit, Instant earliest, Instant latest) {
    Instant start = clamp(limit.since(), earliest, latest);
    return send(start, clamp(limit.until(), start, latest));
  }

  // The upper bound wins if the bounds contradict each other.
  private static Instant clamp(Instant time, Instant earliest, Instant latest) {
    Instant raised = time.isBefore(earliest) ? earliest : time;
    return raised.isAfter(latest) ? latest : raised;
  }

  /** Sends an item that confirms no time, and only carries the server's clock. */
  public boolean confirmNothing(Instant now) {
    return send(now, now);
  }

  private boolean send(Instant start, Instant end) {
    Coverage.Builder time =
        Coverage.newBuilder().setSince(start.getEpochSecond()).setUntil(end.getEpochSecond());
    return time.getSince() <= time.getUntil()
        && feed.test(Item.newBuilder().setCoverage(time).build());
  }
}
