package bindery.feeder;

import bindery.base.Scheduler;
import bindery.util.Plural;
import bindery.v1.Item;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds the window sizes and timeouts of a {@link FeedStream}.
 *
 * @param windowItems the maximum number of unacknowledged items; {@code put} blocks beyond it
 * @param windowBytes their maximum encoded size, which one item may exceed
 * @param openTimeout how long to wait for a session, after the DNS lookup, before trying the next
 *     server
 * @param ackTimeout how long to wait for an acknowledgement before trying the next server
 * @param giveUpAfter how long to retry without progress; each server gets at most an equal share
 * @param sourceClockMillis the source's clock in milliseconds since 1970, read once per batch; 0 if
 *     unknown
 * @param isService whether the feeder runs unattended, and so retries UNAUTHENTICATED even before
 *     its first session: the certificate files may be renewed at any time
 * @param onQueued sees each item when it is queued; must not block
 * @param scheduler the feeder's clocks and threads
 */
public record FeedOptions(
    int windowItems,
    int windowBytes,
    Duration openTimeout,
    Duration ackTimeout,
    Duration giveUpAfter,
    LongSupplier sourceClockMillis,
    boolean isService,
    Consumer<Item> onQueued,
    Scheduler scheduler) {
  /** For imports: 16,384 items or 4 MiB in flight; gives up after a minute without progress. */
  public static final FeedOptions DEFAULT =
      new FeedOptions(
          16_384,
          4 << 20,
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofSeconds(60),
          () -> 0,
          false,
          item -> {},
          Scheduler.system());

  public FeedOptions {
    if (windowItems < 1 || windowBytes < 1) {
      throw new IllegalArgumentException(
          "invalid feed window of %s and %s (expected each >= 1)"
              .formatted(Plural.of(windowItems, "item"), Plural.of(windowBytes, "byte")));
    }
    for (Duration time : new Duration[] {openTimeout, ackTimeout, giveUpAfter}) {
      if (time.isNegative() || time.isZero()) {
        throw new IllegalArgumentException("invalid timeout " + time + " (expected > 0)");
      }
    }
  }

  public FeedOptions withGiveUpAfter(Duration time) {
    return new FeedOptions(
        windowItems,
        windowBytes,
        openTimeout,
        ackTimeout,
        time,
        sourceClockMillis,
        isService,
        onQueued,
        scheduler);
  }

  public FeedOptions withTimeouts(Duration open, Duration ack) {
    return new FeedOptions(
        windowItems,
        windowBytes,
        open,
        ack,
        giveUpAfter,
        sourceClockMillis,
        isService,
        onQueued,
        scheduler);
  }

  public FeedOptions withWindow(int items, int bytes) {
    return new FeedOptions(
        items,
        bytes,
        openTimeout,
        ackTimeout,
        giveUpAfter,
        sourceClockMillis,
        isService,
        onQueued,
        scheduler);
  }

  public FeedOptions withSourceClock(LongSupplier millis) {
    return new FeedOptions(
        windowItems,
        windowBytes,
        openTimeout,
        ackTimeout,
        giveUpAfter,
        millis,
        isService,
        onQueued,
        scheduler);
  }

  public FeedOptions withItemListener(Consumer<Item> listener) {
    return new FeedOptions(
        windowItems,
        windowBytes,
        openTimeout,
        ackTimeout,
        giveUpAfter,
        sourceClockMillis,
        isService,
        listener,
        scheduler);
  }

  public FeedOptions withScheduler(Scheduler other) {
    return new FeedOptions(
        windowItems,
        windowBytes,
        openTimeout,
        ackTimeout,
        giveUpAfter,
        sourceClockMillis,
        isService,
        onQueued,
        other);
  }

  public FeedOptions asService() {
    return new FeedOptions(
        windowItems,
        windowBytes,
        openTimeout,
        ackTimeout,
        giveUpAfter,
        sourceClockMillis,
        true,
        onQueued,
        scheduler);
  }
}
