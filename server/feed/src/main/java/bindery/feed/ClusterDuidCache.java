package bindery.feed;

import bindery.store.StoreView;
import bindery.store.model.StoreException;
import com.google.protobuf.ByteString;
import java.util.function.Supplier;

/**
 * Supplies the cluster's DUID, which is empty until the store has one. It never changes afterwards.
 * Thread-safe.
 */
final class ClusterDuidCache implements Supplier<ByteString> {
  private final Supplier<StoreView> views;
  private volatile ByteString duid = ByteString.EMPTY;

  ClusterDuidCache(Supplier<StoreView> views) {
    this.views = views;
  }

  @Override
  public ByteString get() {
    if (duid.isEmpty()) {
      try (StoreView view = views.get()) {
        view.clusterDuid()
            .ifPresent(stored -> duid = ByteString.copyFrom(stored.octets().toArray()));
      } catch (StoreException | IllegalStateException e) {
        return ByteString.EMPTY; // the store is closed or damaged, which the node reports itself
      }
    }
    return duid;
  }
}
