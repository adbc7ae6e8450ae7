package bindery.store;

import bindery.store.row.BindingChange;
import java.util.List;

/** Receives the bindings that each entry changed. Runs on the apply thread and must not block. */
public interface ChangeListener {
  /**
   * Called after an entry is applied. Every view opened from now on includes it.
   *
   * @param revision the entry's index
   * @param clusterTimeMillis cluster time after the entry, in milliseconds since 1970
   * @param changes the bindings whose change is visible to requestors; may be empty
   */
  void onApplied(long revision, long clusterTimeMillis, List<BindingChange> changes);

  /** Called when the changes up to a revision are unknown, as after installing a checkpoint. */
  void onReplaced(long revision);
}
