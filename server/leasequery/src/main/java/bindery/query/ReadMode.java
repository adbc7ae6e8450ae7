package bindery.query;

import java.time.Duration;

/**
 * Specifies whether a node answers queries from its local store while it cannot reach a quorum.
 *
 * @param maxStaleness for {@link Kind#BOUNDED}, the maximum age of the local snapshot, measured on
 *     the monotonic clock from when the last successful barrier was sent; otherwise zero
 */
public record ReadMode(Kind kind, Duration maxStaleness) {
  public enum Kind {
    /** Never answers without a barrier. */
    LINEARIZABLE,
    /**
     * Answers without a barrier up to a maximum age. After a restart the age is unknown, so it
     * refuses.
     */
    BOUNDED,
    /** Answers without a barrier at any age. */
    UNLIMITED
  }

  /** Every answer includes all updates acknowledged before its query. */
  public static final ReadMode LINEARIZABLE = new ReadMode(Kind.LINEARIZABLE, Duration.ZERO);

  public static final ReadMode UNLIMITED = new ReadMode(Kind.UNLIMITED, Duration.ZERO);

  /** Checks that the bound is positive for BOUNDED, and only then. */
  public ReadMode {
    boolean hasBound = maxStaleness.compareTo(Duration.ZERO) > 0;
    if (hasBound != (kind == Kind.BOUNDED)) {
      throw new IllegalArgumentException(
          "max-staleness is %s in read mode %s (expected above zero for BOUNDED, zero otherwise)"
              .formatted(maxStaleness, kind));
    }
  }

  public static ReadMode bounded(Duration maxStaleness) {
    return new ReadMode(Kind.BOUNDED, maxStaleness);
  }
}
