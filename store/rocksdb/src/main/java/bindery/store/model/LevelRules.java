package bindery.store.model;

/**
 * Names the rules that differ between the two cluster levels that this program runs. No other class
 * compares levels.
 *
 * <p>At level 12, every predicate is true. To learn what the store does today, read each call as
 * true and skip the other branch.
 *
 * <p>Replicas of different versions must compute the same rows, so a rule never changes once its
 * level is released. A correction is a new rule of the next level.
 *
 * @param level the cluster level; 0 before the first entry
 */
public record LevelRules(long level) {
  /** Bindings and history records have rows in the search index. */
  public boolean indexesSearchKeys() {
    return level >= 12;
  }

  /** The record of a former owner says which of its links are too small to expect a grant. */
  public boolean storesSmallLinksOfFormerOwner() {
    return level >= 12;
  }

  /** An end does not dispute a grant that a faster feeder has reported since. */
  public boolean ignoresLateEndOfOtherFeeder() {
    return level >= 12;
  }

  /**
   * A following feeder's resync that omits all live leases needs approval, however few they are.
   */
  public boolean holdsSweepOfAllLeases() {
    return level >= 12;
  }

  /** A step of a server's clock records the former offset, by which earlier grants then expire. */
  public boolean keepsClockOffsetBeforeStep() {
    return level >= 12;
  }

  /** An end that replaces the tombstone of another client does not keep that client's line. */
  public boolean forgetsLineOfOtherClient() {
    return level >= 12;
  }

  /** A lease that expires between a resync and its sweep may have ended at any earlier time. */
  public boolean doubtsExpiryAfterResync() {
    return level >= 12;
  }

  /** Each source has its own row of gaps, with its own limit. */
  public boolean keepsGapsForEachSource() {
    return level >= 12;
  }
}
