package bindery.store.history;

import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records on which links each source has ever held a lease, in rows of {@code meta} that are never
 * deleted. A source's gaps matter only for those links, and for the links that name its subnets.
 *
 * <p>An instance remembers the rows that it has written, to spare a read. Writing one again after a
 * restart changes nothing. Used by the apply thread only.
 */
public final class SourceLinks {
  public static final byte KEY_TYPE = 1;

  private static final int REMEMBERED_MAX = 1 << 18;
  private static final int SOURCE_OFFSET = 1 + Integer.BYTES;

  private final Set<Long> written = new HashSet<>();

  public static SourceLinks attachedTo(RowReader reader) {
    return reader.database().attachment(SourceLinks.class, SourceLinks::new);
  }

  /** Adds the rows that a binding needs to a batch that will be written. */
  public void track(BindingRecord binding, RowBatch batch) {
    for (LeaseRecord lease : binding.leases().values()) {
      for (LeaseSource source : lease.sources()) {
        if (written.size() == REMEMBERED_MAX) {
          written.clear();
        }
        if (written.add((long) binding.link() << 32 | Integer.toUnsignedLong(source.id()))) {
          batch.put(
              ColumnFamily.META, key(binding.link(), source.id()), MetaRowCodec.encodeMarker());
        }
      }
    }
  }

  private static byte[] key(int link, int source) {
    return ByteBuffer.allocate(SOURCE_OFFSET + Integer.BYTES)
        .put(KEY_TYPE)
        .putInt(link)
        .putInt(source)
        .array();
  }

  /** Returns the ids of the links on which each source has held a lease, including deleted ones. */
  public static Map<Integer, List<Integer>> bySource(RowReader reader) {
    Map<Integer, List<Integer>> links = new HashMap<>();
    try (RowIterator rows = reader.prefix(ColumnFamily.META, new byte[] {KEY_TYPE})) {
      while (rows.next()) {
        ByteBuffer key = ByteBuffer.wrap(rows.key());
        links
            .computeIfAbsent(key.getInt(SOURCE_OFFSET), unused -> new ArrayList<>())
            .add(key.getInt(1));
      }
    }
    return links;
  }

  /** Returns the ids of the sources that have held a lease on the link, including removed ones. */
  static Set<Integer> sourcesOn(RowReader reader, int link) {
    Set<Integer> sources = new HashSet<>();
    try (RowIterator rows =
        reader.prefix(ColumnFamily.META, Arrays.copyOf(key(link, 0), SOURCE_OFFSET))) {
      while (rows.next()) {
        sources.add(ByteBuffer.wrap(rows.key()).getInt(SOURCE_OFFSET));
      }
    }
    return sources;
  }
}
