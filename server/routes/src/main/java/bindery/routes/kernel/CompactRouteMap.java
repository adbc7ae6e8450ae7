package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps prefixes to routes in arrays, at 44 bytes for each route. Objects would take five times as
 * much, and a relay has little memory.
 *
 * <p>Uses open addressing with linear probing. A row is identified by its index, which is valid
 * until the next row is added. The owner defines the meaning of the flags. Not thread-safe.
 */
public final class CompactRouteMap {
  private static final int CAPACITY_MIN = 64;
  private static final int NEVER_USED = 0;
  private static final int FREED = 0xff;

  // A row's attributes, lowest byte first: prefix length (or NEVER_USED or FREED), flags.
  private static final int LENGTH_MASK = 0xff;
  private static final int FLAG_SHIFT = 8;

  /** An interface and a routing table, which many routes share. */
  private record Egress(String device, long table) {}

  /** The one instance of an egress, and the number of rows that use it. */
  private static final class SharedEgress {
    final Egress egress;
    int rows;

    SharedEgress(Egress egress) {
      this.egress = egress;
    }
  }

  // Holds only those in use, because a PPP server creates an interface for each session.
  private final Map<Egress, SharedEgress> egressesInUse = new HashMap<>();

  private long[] prefixes; // two for each row, as in nextHops
  private long[] nextHops;
  private int[] expiries;
  private int[] attributes;
  private @Nullable SharedEgress[] egresses; // null until the row has a target
  private int size;
  private int used; // includes freed rows

  public CompactRouteMap() {
    allocate(CAPACITY_MIN);
  }

  private void allocate(int capacity) {
    prefixes = new long[2 * capacity];
    nextHops = new long[2 * capacity];
    expiries = new int[capacity];
    attributes = new int[capacity];
    egresses = new SharedEgress[capacity];
    size = 0;
    used = 0;
  }

  public int size() {
    return size;
  }

  private int length(int row) {
    return attributes[row] & LENGTH_MASK;
  }

  private boolean isOccupied(int row) {
    return length(row) != NEVER_USED && length(row) != FREED;
  }

  private int firstProbe(long high, long low, int length) {
    long mixed = (high * 0x9e3779b97f4a7c15L ^ low) * 0xc2b2ae3d27d4eb4fL + length;
    return (int) ((mixed ^ mixed >>> 32) & (attributes.length - 1));
  }

  /** Returns the row of a prefix, or -1. */
  public int find(Ipv6Prefix prefix) {
    long high = prefix.address().high();
    long low = prefix.address().low();
    int length = prefix.length();
    int row = firstProbe(high, low, length);
    while (length(row) != NEVER_USED) {
      if (length(row) == length && prefixes[2 * row] == high && prefixes[2 * row + 1] == low) {
        return row;
      }
      row = (row + 1) & (attributes.length - 1);
    }
    return -1;
  }

  /** Adds a row for an absent prefix of length 1..128. Other rows may move. */
  public int add(Ipv6Prefix prefix) {
    if (4 * (used + 1) > 3 * attributes.length) {
      rebuild();
    }
    return insert(prefix.address().high(), prefix.address().low(), prefix.length());
  }

  private int insert(long high, long low, int length) {
    int row = firstProbe(high, low, length);
    while (isOccupied(row)) {
      row = (row + 1) & (attributes.length - 1);
    }
    used += length(row) == NEVER_USED ? 1 : 0;
    size++;
    prefixes[2 * row] = high;
    prefixes[2 * row + 1] = low;
    attributes[row] = length;
    return row;
  }

  private void rebuild() {
    long[] oldPrefixes = prefixes;
    long[] oldNextHops = nextHops;
    int[] oldExpiries = expiries;
    int[] oldAttributes = attributes;
    @Nullable SharedEgress[] oldEgresses = egresses;
    int capacity = attributes.length;
    allocate(2 * (size + 1) > capacity ? 2 * capacity : capacity);
    for (int old = 0; old < capacity; old++) {
      int length = oldAttributes[old] & LENGTH_MASK;
      if (length != NEVER_USED && length != FREED) {
        int row = insert(oldPrefixes[2 * old], oldPrefixes[2 * old + 1], length);
        nextHops[2 * row] = oldNextHops[2 * old];
        nextHops[2 * row + 1] = oldNextHops[2 * old + 1];
        expiries[row] = oldExpiries[old];
        attributes[row] = oldAttributes[old];
        egresses[row] = oldEgresses[old];
      }
    }
  }

  /** Removes a row without moving the others. */
  public void remove(int row) {
    releaseEgress(row);
    attributes[row] = FREED;
    size--;
  }

  /** Returns the row after the given one, or -1 at the end. Pass -1 to get the first row. */
  public int next(int row) {
    for (int next = row + 1; next < attributes.length; next++) {
      if (isOccupied(next)) {
        return next;
      }
    }
    return -1;
  }

  public Ipv6Prefix prefix(int row) {
    return new Ipv6Prefix(new Ipv6Address(prefixes[2 * row], prefixes[2 * row + 1]), length(row));
  }

  public String device(int row) {
    return egress(row).device();
  }

  public long table(int row) {
    return egress(row).table();
  }

  private Egress egress(int row) {
    return Objects.requireNonNull(egresses[row]).egress;
  }

  public Route route(int row) {
    return new Route(
        prefix(row),
        new Ipv6Address(nextHops[2 * row], nextHops[2 * row + 1]),
        device(row),
        table(row));
  }

  /** Returns whether the row has the route's next hop, interface and table. */
  public boolean hasSameTarget(int row, Route route) {
    return nextHops[2 * row] == route.nextHop().high()
        && nextHops[2 * row + 1] == route.nextHop().low()
        && device(row).equals(route.device())
        && table(row) == route.table();
  }

  public void setTarget(int row, Route route) {
    nextHops[2 * row] = route.nextHop().high();
    nextHops[2 * row + 1] = route.nextHop().low();
    releaseEgress(row);
    SharedEgress shared =
        egressesInUse.computeIfAbsent(new Egress(route.device(), route.table()), SharedEgress::new);
    shared.rows++;
    egresses[row] = shared;
  }

  private void releaseEgress(int row) {
    SharedEgress shared = egresses[row];
    egresses[row] = null;
    if (shared != null && --shared.rows == 0) {
      egressesInUse.remove(shared.egress);
    }
  }

  /** Returns the number of distinct pairs of interface and table that are held in memory. */
  int egressCount() {
    return egressesInUse.size();
  }

  public int expiry(int row) {
    return expiries[row];
  }

  public void setExpiry(int row, int expiry) {
    expiries[row] = expiry;
  }

  /** Returns whether the row has any of these flags, which may use the lowest 24 bits. */
  public boolean hasFlag(int row, int flags) {
    return (attributes[row] & (flags << FLAG_SHIFT)) != 0;
  }

  public void setFlags(int row, int flags) {
    attributes[row] |= flags << FLAG_SHIFT;
  }

  public void clearFlags(int row, int flags) {
    attributes[row] &= ~(flags << FLAG_SHIFT);
  }

  public void clearFlagsInAllRows(int flags) {
    for (int row = 0; row < attributes.length; row++) {
      if (isOccupied(row)) {
        clearFlags(row, flags);
      }
    }
  }
}
