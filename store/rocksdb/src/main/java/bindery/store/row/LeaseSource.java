package bindery.store.row;

import java.util.List;

/**
 * Identifies one of the sources that have reported a lease. The lease ends when it has no source
 * left.
 *
 * @param generation the source's sync generation when it last reported the lease
 */
public record LeaseSource(int id, long generation) {
  public static boolean contains(List<LeaseSource> sources, int id) {
    for (LeaseSource source : sources) {
      if (source.id == id) {
        return true;
      }
    }
    return false;
  }
}
