package bindery.store.apply.lease;

import bindery.model.Ipv6Address;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the links on which a relay has clients although they do not contain its link-address, so
 * that the relay's query finds those clients. This happens if a hook of the server chooses the
 * subnet, or if the relay was moved to another subnet.
 *
 * <p>Each such link-address has a row in {@code meta}, with pairs of a link and the latest end of a
 * lease there, in seconds since 2000 on the server's clock. Re-homing rebuilds the pairs of the
 * links that it invalidates. An instance holds the changes of one {@link Overlay}.
 */
public final class RelayLinks {
  public static final byte KEY_TYPE = 7;

  private final RowReader reader;
  private final Map<Ipv6Address, Map<Integer, Long>> changed = new TreeMap<>();
  private boolean isCleared;

  RelayLinks(RowReader reader) {
    this.reader = reader;
  }

  /**
   * Returns the links on which the relay may have a live lease, in ascending order.
   *
   * @param now called only if the relay has a row
   */
  public static List<Integer> find(RowReader reader, Ipv6Address linkAddress, LongSupplier now) {
    Map<Integer, Long> ends = read(reader, linkAddress);
    long time = ends.isEmpty() ? 0 : now.getAsLong();
    ends.values().removeIf(end -> end < time);
    return List.copyOf(ends.keySet());
  }

  void add(Ipv6Address linkAddress, int link, long leaseEnd) {
    changed
        .computeIfAbsent(linkAddress, key -> isCleared ? new TreeMap<>() : read(reader, key))
        .merge(link, leaseEnd, Math::max);
  }

  /**
   * Removes the stored pairs of these links, and reports each. Call this before any other change.
   */
  public void removeLinks(Set<Integer> links, BiConsumer<Integer, Ipv6Address> onRemoved) {
    try (RowIterator rows = reader.prefix(ColumnFamily.META, new byte[] {KEY_TYPE})) {
      while (rows.next()) {
        Ipv6Address linkAddress = Ipv6Address.of(rows.key(), 1);
        Map<Integer, Long> ends = decode(rows.value());
        for (int link : ends.keySet().stream().filter(links::contains).toList()) {
          ends.remove(link);
          changed.put(linkAddress, ends);
          onRemoved.accept(link, linkAddress);
        }
      }
    }
  }

  public void clear() {
    changed.clear();
    isCleared = true;
  }

  void writeTo(RowBatch batch) {
    if (isCleared) {
      try (RowIterator rows = reader.prefix(ColumnFamily.META, new byte[] {KEY_TYPE})) {
        while (rows.next()) {
          batch.delete(ColumnFamily.META, rows.key());
        }
      }
    }
    changed.forEach(
        (linkAddress, ends) -> {
          if (ends.isEmpty()) {
            batch.delete(ColumnFamily.META, key(linkAddress));
            return;
          }
          List<Long> numbers = new ArrayList<>();
          ends.forEach((link, end) -> numbers.addAll(List.of((long) link, end)));
          batch.put(ColumnFamily.META, key(linkAddress), MetaRowCodec.encodeNumbers(numbers));
        });
  }

  private static Map<Integer, Long> read(RowReader reader, Ipv6Address linkAddress) {
    return decode(reader.get(ColumnFamily.META, key(linkAddress)));
  }

  private static Map<Integer, Long> decode(byte @Nullable [] row) {
    List<Long> numbers =
        row == null ? List.of() : MetaRowCodec.decodeNumbers("links of a relay", row);
    Map<Integer, Long> ends = new TreeMap<>();
    for (int i = 0; i + 1 < numbers.size(); i += 2) {
      ends.put(numbers.get(i).intValue(), numbers.get(i + 1));
    }
    return ends;
  }

  private static byte[] key(Ipv6Address linkAddress) {
    return ByteBuffer.allocate(1 + Ipv6Address.SIZE)
        .put(KEY_TYPE)
        .put(linkAddress.toArray())
        .array();
  }
}
