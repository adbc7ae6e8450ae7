package bindery.store.model;

import bindery.model.Bytes;

/**
 * Holds the last Raft configuration that a store has applied, so that every checkpoint has the list
 * of members. The apply rules and the hash ignore this row, and it needs no level.
 *
 * @param position the configuration's place in the Raft log
 * @param entry the encoded log entry, which the store does not interpret
 */
public record RaftConfigurationRow(AppliedIndex position, Bytes entry) {
  /**
   * Returns whether this can be the configuration of a store with that applied index.
   *
   * <p>Each term begins with a configuration. A row of an earlier term was therefore left behind by
   * a version that does not maintain it, and may even be from the cluster before a restore.
   */
  public boolean isCurrentAt(AppliedIndex applied) {
    return position.term() == applied.term() && position.index() <= applied.index();
  }
}
