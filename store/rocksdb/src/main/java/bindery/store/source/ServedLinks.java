package bindery.store.source;

import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import bindery.store.row.LeaseRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the links on which a source has clients, by the first bindings of each link. Part of the
 * replicated rules.
 */
final class ServedLinks {
  // Each entry of the source rewrites the row that lists them.
  private static final int LINKS_MAX = 200;

  private static final int CLIENTS_MIN = 3;
  // Bounds the time of the apply thread. A link with more bindings counts as large.
  private static final int BINDINGS_MAX = 1_000;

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
    try (RowIterator rows = bindingsOf(reader, link)) {
      return rows.next() && leasesOf(rows, source).findAny().isPresent();
    }
  }

  /**
   * Returns true if fewer than {@value #CLIENTS_MIN} clients of the source must renew on the link.
   * Expired leases count, because their clients may have renewed at a host without a feeder.
   */
  static boolean isSmall(RowReader reader, int link, int source) {
    int clients = 0;
    try (RowIterator rows = bindingsOf(reader, link)) {
      for (int read = 0; read < BINDINGS_MAX && clients < CLIENTS_MIN; read++) {
        if (!rows.next()) {
          return true;
        }
        if (leasesOf(rows, source).anyMatch(lease -> lease.validEnd() != Long.MAX_VALUE)) {
          clients++;
        }
      }
    }
    return false;
  }

  private static RowIterator bindingsOf(RowReader reader, int link) {
    return reader.prefix(
        ColumnFamily.BINDING, KeyRange.of(new byte[0], List.of(link)).get(0).from());
  }

  private static Stream<LeaseRecord> leasesOf(RowIterator row, int source) {
    return BindingCodec.decode(BindingKey.parse(row.key(), 0), row.value())
        .leases()
        .values()
        .stream()
        .filter(lease -> lease.hasSource(source));
  }
}
