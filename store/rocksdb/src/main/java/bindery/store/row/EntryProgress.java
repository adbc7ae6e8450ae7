package bindery.store.row;

import bindery.store.model.AppliedIndex;

/**
 * Records how far a feed entry has been applied when it is too large for one write. A node that
 * crashes between two writes resumes here and reaches the same state as the other replicas.
 *
 * @param group index of the group that contains the next item
 * @param item index of the next item in that group
 */
public record EntryProgress(AppliedIndex entry, int group, int item) {
  public boolean isAtStart() {
    return group == 0 && item == 0;
  }
}
