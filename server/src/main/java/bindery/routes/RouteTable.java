package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Routes by their prefix, 40 bytes each and no objects, since a relay has little memory: as objects
 * they would take five times as much.
 *
 * <p>Open addressing with linear probing. A row is named by its place, which holds until a row is
 * added. What the marks mean is the owner's. One thread.
 */
final class RouteTable {
  /** The most interfaces that routes lead to. */
  static final int DEVICES_MAX = 0xffff;

  private static final int CAPACITY_MIN = 64;
  private static final int NEVER_USED = 0;
  private static final int FREED = 0xff;

  // Octets of a row's facts: the length of its prefix, or one of the two above; marks; interface.
  private static final int LENGTH_MASK = 0xff;
  private static final int MARK_SHIFT = 8;
  private static final int DEVICE_SHIFT = 16;

  /** An interface and a routing table, which many routes share. */
  private record Exit(String device, long table) {}

  private final List<Exit> exits = new ArrayList<>();
  private final Map<Exit, Integer> exitNumbers = new HashMap<>();

  private long[] prefixes; // two for each row, as those of next hops
  private long[] nextHops;
  private int[] ends;
  private int[] facts;
  private int size;
  private int used; // with those that were freed

  /** An empty one. */
  RouteTable() {
    allocate(CAPACITY_MIN);
  }

  private void allocate(int capacity) {
    prefixes = new long[2 * capacity];
    nextHops = new long[2 * capacity];
    ends = new int[capacity];
    facts = new int[capacity];
    size = 0;
    used = 0;
  }

  /** How many rows there are. */
  int size() {
    return size;
  }

  private int length(int row) {
    return facts[row] & LENGTH_MASK;
  }

  private boolean isRow(int row) {
    return length(row) != NEVER_USED && length(row) != FREED;
  }

  private int begin(long high, long low, int length) {
    long mixed = (high * 0x9e3779b97f4a7c15L ^ low) * 0xc2b2ae3d27d4eb4fL + length;
    return (int) ((mixed ^ mixed >>> 32) & (facts.length - 1));
  }

  /** The row of that prefix; -1 if there is none. */
  int find(Ipv6Prefix prefix) {
    long high = prefix.address().high();
    long low = prefix.address().low();
    int length = prefix.length();
    int row = begin(high, low, length);
    while (length(row) != NEVER_USED) {
      if (length(row) == length && prefixes[2 * row] == high && prefixes[2 * row + 1] == low) {
        return row;
      }
      row = (row + 1) & (facts.length - 1);
    }
    return -1;
  }

  /** Adds a row for a prefix of length 1..128 that has none; other rows may move. */
  int add(Ipv6Prefix prefix) {
    if (4 * (used + 1) > 3 * facts.length) {
      rebuild();
    }
    return place(prefix.address().high(), prefix.address().low(), prefix.length());
  }

  private int place(long high, long low, int length) {
    int row = begin(high, low, length);
    while (isRow(row)) {
      row = (row + 1) & (facts.length - 1);
    }
    used += length(row) == NEVER_USED ? 1 : 0;
    size++;
    prefixes[2 * row] = high;
    prefixes[2 * row + 1] = low;
    facts[row] = length;
    return row;
  }

  private void rebuild() {
    long[] oldPrefixes = prefixes;
    long[] oldNextHops = nextHops;
    int[] oldEnds = ends;
    int[] oldFacts = facts;
    int capacity = facts.length;
    allocate(2 * (size + 1) > capacity ? 2 * capacity : capacity);
    for (int old = 0; old < capacity; old++) {
      int length = oldFacts[old] & LENGTH_MASK;
      if (length != NEVER_USED && length != FREED) {
        int row = place(oldPrefixes[2 * old], oldPrefixes[2 * old + 1], length);
        nextHops[2 * row] = oldNextHops[2 * old];
        nextHops[2 * row + 1] = oldNextHops[2 * old + 1];
        ends[row] = oldEnds[old];
        facts[row] = oldFacts[old];
      }
    }
  }

  /** Takes a row out; the others stay where they are. */
  void remove(int row) {
    facts[row] = FREED;
    size--;
  }

  /** The first row behind that one, or of all behind -1; -1 behind the last. */
  int next(int row) {
    for (int next = row + 1; next < facts.length; next++) {
      if (isRow(next)) {
        return next;
      }
    }
    return -1;
  }

  Ipv6Prefix prefix(int row) {
    return new Ipv6Prefix(new Ipv6Address(prefixes[2 * row], prefixes[2 * row + 1]), length(row));
  }

  /** The name of the interface that a row leads to. */
  String device(int row) {
    return exit(row).device();
  }

  /** Returns the routing table of a row. */
  long table(int row) {
    return exit(row).table();
  }

  private Exit exit(int row) {
    return exits.get(facts[row] >>> DEVICE_SHIFT);
  }

  Route route(int row) {
    return new Route(
        prefix(row),
        new Ipv6Address(nextHops[2 * row], nextHops[2 * row + 1]),
        device(row),
        table(row));
  }

  /** Whether the row leads where that route does. */
  boolean leadsAs(int row, Route route) {
    return nextHops[2 * row] == route.nextHop().high()
        && nextHops[2 * row + 1] == route.nextHop().low()
        && device(row).equals(route.device())
        && table(row) == route.table();
  }

  /**
   * Has the row lead where that route does.
   *
   * @throws IllegalStateException if there are more than 65,535 interfaces
   */
  void lead(int row, Route route) {
    nextHops[2 * row] = route.nextHop().high();
    nextHops[2 * row + 1] = route.nextHop().low();
    int others = facts[row] & ((1 << DEVICE_SHIFT) - 1);
    facts[row] = others | (number(new Exit(route.device(), route.table())) << DEVICE_SHIFT);
  }

  private int number(Exit exit) {
    Integer known = exitNumbers.get(exit);
    if (known != null) {
      return known;
    }
    int number = exits.size();
    if (number > DEVICES_MAX) {
      throw new IllegalStateException("routes to more than " + DEVICES_MAX + " interfaces");
    }
    exits.add(exit);
    exitNumbers.put(exit, number);
    return number;
  }

  int end(int row) {
    return ends[row];
  }

  void setEnd(int row, int end) {
    ends[row] = end;
  }

  /** Whether the row has one of these marks, 1..255. */
  boolean is(int row, int marks) {
    return (facts[row] & (marks << MARK_SHIFT)) != 0;
  }

  void mark(int row, int marks) {
    facts[row] |= marks << MARK_SHIFT;
  }

  void unmark(int row, int marks) {
    facts[row] &= ~(marks << MARK_SHIFT);
  }

  /** Takes the marks from all rows. */
  void unmarkAll(int marks) {
    for (int row = 0; row < facts.length; row++) {
      if (isRow(row)) {
        unmark(row, marks);
      }
    }
  }
}
