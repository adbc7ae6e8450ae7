package bindery.kea.csv;

/**
 * Remembers the last row of each address in the lease files as they were when reading began. That
 * row is Kea's current state of the lease, whatever its timestamps say.
 *
 * <p>Holds a 64-bit hash and a row number for up to about three million addresses, in at most 48
 * MiB. A map of objects would not fit a feeder's heap. Not thread-safe.
 *
 * <p>An administrator can backdate a lease, but a replayed file's old rows must not return. So the
 * feeder reads the rows since Kea's last cleanup twice.
 */
final class LastRowIndex {
  private static final int SLOTS_MAX = 1 << 22;

  private final int slotsMax;
  private long[] hashes = new long[16];
  private int[] rows = new int[16]; // 0 in a free slot
  private int size;
  private boolean hasOverflowed;

  LastRowIndex() {
    this(SLOTS_MAX);
  }

  LastRowIndex(int slotsMax) {
    this.slotsMax = slotsMax;
  }

  /** Adds a row. Row numbers are positive and ascending. */
  void add(String address, long row) {
    if (isFull() && hashes.length < slotsMax) {
      grow();
    }
    long hash = hash(address);
    int slot = slotOf(hash);
    if (rows[slot] == 0 && isFull()) {
      hasOverflowed = true;
      return;
    }
    size += rows[slot] == 0 ? 1 : 0;
    hashes[slot] = hash;
    rows[slot] = Math.toIntExact(row);
  }

  /** Returns true if the address certainly has no later row. */
  boolean isLast(String address, long row) {
    int last = rows[slotOf(hash(address))];
    return last == 0 ? !hasOverflowed : last <= row;
  }

  boolean hasOverflowed() {
    return hasOverflowed;
  }

  private boolean isFull() {
    return size >= hashes.length / 4 * 3;
  }

  private void grow() {
    long[] oldHashes = hashes;
    int[] oldRows = rows;
    hashes = new long[2 * oldHashes.length];
    rows = new int[hashes.length];
    for (int i = 0; i < oldRows.length; i++) {
      if (oldRows[i] != 0) {
        int slot = slotOf(oldHashes[i]);
        hashes[slot] = oldHashes[i];
        rows[slot] = oldRows[i];
      }
    }
  }

  private int slotOf(long hash) {
    int mask = hashes.length - 1;
    int slot = (int) hash & mask;
    while (rows[slot] != 0 && hashes[slot] != hash) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private static long hash(String address) {
    long hash = 0;
    for (int i = 0; i < address.length(); i++) {
      hash = (hash ^ address.charAt(i)) * 0x9e3779b97f4a7c15L;
      hash ^= hash >>> 32;
    }
    return hash;
  }
}
