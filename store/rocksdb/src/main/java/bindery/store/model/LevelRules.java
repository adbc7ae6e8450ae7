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

  /** Each source has its own row of gaps, with its own limit. */
  public boolean keepsGapsForEachSource() {
    return level >= 12;
  }
}
