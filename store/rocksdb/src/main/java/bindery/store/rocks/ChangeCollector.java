package bindery.store.rocks;

import bindery.store.row.BindingChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the binding changes of the log entry being applied, for delivery to {@code
 * ChangeListener}s. In memory only; used by the apply thread.
 */
public final class ChangeCollector {
  private volatile boolean isEnabled; // a dry run reads it on another thread
  private List<BindingChange> changes = new ArrayList<>();

  /** Starts or stops collecting, and discards what was collected. */
  public void setEnabled(boolean enabled) {
    isEnabled = enabled;
    changes = new ArrayList<>();
  }

  /** Returns true if there is a listener. Otherwise callers must add nothing. */
  public boolean isEnabled() {
    return isEnabled;
  }

  public void add(BindingChange change) {
    changes.add(change);
  }

  /**
   * Returns and clears the collected changes.
   *
   * @param now the entry's cluster time, in seconds since 2000; a binding whose last change is
   *     older and that lost no lease is omitted, because only its sources or scheduled expiry
   *     changed
   */
  public List<BindingChange> drain(long now) {
    if (changes.isEmpty()) {
      return List.of();
    }
    List<BindingChange> drained = changes;
    changes = new ArrayList<>();
    drained.removeIf(change -> change.lastChange() < now && change.removedLeases().isEmpty());
    return drained;
  }
}
