package bindery.routes;

import bindery.model.Ipv6Prefix;
import java.util.Arrays;

/**
 * Stores the prefixes and tables of foreign routes in 8 bytes each, since a router may have
 * hundreds of thousands: a hash of 64 bits stands for each. Filled, sorted once, then asked. One
 * thread.
 */
final class OtherRoutes {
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

  void add(Route route) {
    if (count == hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * count);
    }
    hashes[count++] = hash(route);
  }

  /** Makes it ready to be asked. */
  void sort() {
    Arrays.sort(hashes, 0, count);
  }

  boolean has(Route route) {
    return Arrays.binarySearch(hashes, 0, count, hash(route)) >= 0;
  }
}
