package bindery.routes.kernel;

import bindery.model.Ipv6Prefix;
import java.util.Arrays;

/**
 * Records the prefix and table of each route that this program did not create. Each is stored as a
 * 64-bit hash, since a router may have hundreds of thousands. Not thread-safe.
 */
public final class ForeignRouteSet {
  private long[] hashes = new long[64];
  private int count;

  private static long hash(Route route) {
    Ipv6Prefix prefix = route.prefix();
    long mixed =
        prefix.address().high() * 0x9e3779b97f4a7c15L + (route.table() << 8 | prefix.length());
    mixed = (mixed ^ mixed >>> 32) * 0xd6e8feb86659fd93L + prefix.address().low();
    mixed = (mixed ^ mixed >>> 32) * 0xd6e8feb86659fd93L;
    return mixed ^ mixed >>> 32;
  }

  public void add(Route route) {
    if (count == hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * count);
    }
    hashes[count++] = hash(route);
  }

  /** Must be called after the last {@link #add} and before {@link #contains}. */
  public void sort() {
    Arrays.sort(hashes, 0, count);
  }

  public boolean contains(Route route) {
    return Arrays.binarySearch(hashes, 0, count, hash(route)) >= 0;
  }
}
