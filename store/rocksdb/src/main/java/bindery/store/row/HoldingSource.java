package bindery.store.row;

import java.util.List;

/**
 * Identifies a source that holds a lease.
 *
 * @param source the source's id
 * @param generation its sync generation when it last reported the lease
 */
public record HoldingSource(int source, long generation) {
  public static boolean contains(List<HoldingSource> holders, int source) {
    for (HoldingSource holder : holders) {
      if (holder.source == source) {
        return true;
      }
    }
    return false;
  }
}
