package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Reads at most {@value #BINDINGS_MAX} bindings from at most {@value #LINKS_MAX} links, so that the
 * cost of an estimate does not depend on the number of leases. Equal stores give equal samples.
 */
final class BindingSample {
  private static final int BINDINGS_MAX = 10_000;
  private static final int LINKS_MAX = 200;
  private static final int UNKNOWN_LINK = 0;

  private BindingSample() {}

  /** Visits the bindings of the sample, live or expired, with their servers' times. */
  static void forEach(PinnedSnapshot pinned, Consumer<BindingRecord> visitor) {
    List<Integer> links = chooseLinks(pinned);
    for (int link : links) {
      List<KeyRange> range = KeyRange.of(new byte[0], List.of(link));
      try (RangeScan scan = new RangeScan(pinned, ColumnFamily.BINDING, true, 0, range)) {
        for (int count = 0; count < BINDINGS_MAX / links.size() && scan.next(); count++) {
          BindingKey key = BindingKey.parse(scan.copyKey(), 0);
          visitor.accept(BindingCodec.decode(key, scan.copyValue()));
        }
      }
    }
  }

  // Lifetimes are configured by subnet, so the sample is spread evenly over the links.
  private static List<Integer> chooseLinks(PinnedSnapshot pinned) {
    List<Integer> all = new ArrayList<>(List.of(UNKNOWN_LINK));
    pinned.reader().topology().links().forEach(link -> all.add(link.getId()));
    int count = Math.min(all.size(), LINKS_MAX);
    return IntStream.range(0, count).mapToObj(i -> all.get(i * all.size() / count)).toList();
  }
}
