package bindery.store.model;

/** Identifies the last Raft log entry that the store has applied; index -1 if there is none. */
public record AppliedIndex(long term, long index) {
  public static final AppliedIndex NONE = new AppliedIndex(0, -1);
}
