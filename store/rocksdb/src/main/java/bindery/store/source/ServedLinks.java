package bindery.store.source;

import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds the links on which a source has clients, by the first binding of each link. Part of the
 * replicated rules from level 11 on.
 */
final class ServedLinks {
  // Each entry of the source rewrites the row that lists them.
  private static final int LINKS_MAX = 200;

  private static final int UNKNOWN_LINK = 0;

  private ServedLinks() {}

  /** Returns their ids in ascending order; an even sample if there are too many. */
  static List<Integer> of(RowReader reader, int source) {
    List<Integer> all = new ArrayList<>(List.of(UNKNOWN_LINK));
    reader.topology().links().forEach(link -> all.add(link.getId()));
    List<Integer> served =
        all.stream().filter(link -> isServed(reader, link, source)).sorted().toList();
    int count = Math.min(served.size(), LINKS_MAX);
    return IntStream.range(0, count).mapToObj(i -> served.get(i * served.size() / count)).toList();
  }

  private static boolean isServed(RowReader reader, int link, int source) {
    byte[] prefix = KeyRange.of(new byte[0], List.of(link)).get(0).from();
    try (RowIterator rows = reader.prefix(ColumnFamily.BINDING, prefix)) {
      return rows.next()
          && BindingCodec.decode(BindingKey.parse(rows.key(), 0), rows.value())
              .leases()
              .values()
              .stream()
              .anyMatch(lease -> lease.isHeldBy(source));
    }
  }
}
