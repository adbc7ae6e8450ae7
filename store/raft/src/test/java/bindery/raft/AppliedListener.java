package bindery.raft;

import bindery.store.ChangeListener;
import bindery.store.row.BindingChange;
import java.util.List;
import java.util.function.LongConsumer;

/** Runs an action on the apply thread after each entry. An action that blocks delays the node. */
public record AppliedListener(LongConsumer action) implements ChangeListener {
  @Override
  public void onApplied(long revision, long clusterTimeMillis, List<BindingChange> changes) {
    action.accept(revision);
  }

  @Override
  public void onReplaced(long revision) {}
}
