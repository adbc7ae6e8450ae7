package bindery.feeder;

import bindery.v1.Coverage;
import bindery.v1.Item;
import java.time.Instant;
import java.util.Optional;

/** Builds the {@code Coverage} items with which a feeder confirms that it has missed no update. */
public final class CoverageItems {
  private CoverageItems() {}

  /**
   * Returns the item for these times, rounded down to seconds; empty if the end is before the
   * start.
   */
  public static Optional<Item> between(Instant start, Instant end) {
    long since = start.getEpochSecond();
    long until = end.getEpochSecond();
    return since <= until
        ? Optional.of(
            Item.newBuilder()
                .setCoverage(Coverage.newBuilder().setSince(since).setUntil(until))
                .build())
        : Optional.empty();
  }
}
