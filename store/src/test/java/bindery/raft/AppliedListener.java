package bindery.raft;

import bindery.store.BindingChange;
import bindery.store.ChangeListener;
import java.util.List;
import java.util.function.LongConsumer;

/** Runs an action on the apply thread after each entry. An action that blocks delays the node. */
record AppliedListener(LongConsumer action) implements ChangeListener {
  @Override
  public void applied(long revision, long clusterTimeMillis, List<BindingChange> changes) {
    action.accept(revision);
  }

  @Override
  public void replaced(long revision) {}
}
