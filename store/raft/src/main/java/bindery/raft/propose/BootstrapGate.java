package bindery.raft.propose;

import bindery.log.v1.Command;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import java.util.function.BooleanSupplier;

/**
 * Keeps every other command out of a new cluster's log until the leader has applied the bootstrap
 * entry. That entry sets the cluster level. Without a level, replicas of different versions could
 * compute different rows from the same command. Not thread-safe.
 */
public final class BootstrapGate {
  private final BooleanSupplier isBootstrapped;
  private boolean isOpen;

  public BootstrapGate(BindingStore store) {
    this(() -> isBootstrapped(store));
  }

  BootstrapGate(BooleanSupplier isBootstrapped) {
    this.isBootstrapped = isBootstrapped;
  }

  private static boolean isBootstrapped(BindingStore store) {
    try (StoreView view = store.view()) {
      return view.clusterDuid().isPresent();
    } catch (StoreException e) {
      // A store with a damaged file is not new, and its node keeps running until the repair.
      return true;
    }
  }

  /** Returns whether the leader may append the command now. */
  boolean admits(Command command) {
    isOpen = isOpen || isBootstrapped.getAsBoolean();
    return isOpen || command.getSetCluster().hasIdentity();
  }
}
