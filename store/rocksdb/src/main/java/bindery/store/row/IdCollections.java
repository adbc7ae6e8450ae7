package bindery.store.row;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Builds the collections of a binding's relay-IDs and remote-IDs. Most bindings have one ID of each
 * kind, so that case needs no temporary collection.
 */
final class IdCollections {
  private IdCollections() {}

  /** Calls {@code idAt} for each index from 0, in order. The caller must not change the result. */
  static <T> List<T> list(int count, IntFunction<T> idAt) {
    if (count == 1) {
      return List.of(idAt.apply(0));
    }
    List<T> ids = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ids.add(idAt.apply(i));
    }
    return ids;
  }

  /** Returns an immutable set. */
  static <T> Set<T> toSet(List<T> ids) {
    // Set.copyOf would first build a HashSet.
    return ids.size() == 1 ? Set.of(ids.get(0)) : Set.copyOf(ids);
  }
}
