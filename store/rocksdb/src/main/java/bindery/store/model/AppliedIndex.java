package bindery.store.model;

/**
 * Identifies the last Raft log entry that the store has applied.
 *
 * @param index -1 before the first entry
 */
public record AppliedIndex(long term, long index) {
  public static final AppliedIndex NONE = new AppliedIndex(0, -1);
}
