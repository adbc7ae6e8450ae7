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

/**
 * Reads a limited number of bindings from each link, so that the cost of an estimate does not
 * depend on the number of leases. Equal stores give equal samples.
 */
final class BindingSample {
  static final int BINDINGS_MAX = 10_000;

  private static final int LINKS_MAX = 200;
  private static final int UNKNOWN_LINK = 0;

  private BindingSample() {}

  /** Returns the ids of all links on which the store can have bindings. */
  static List<Integer> allLinks(PinnedSnapshot pinned) {
    List<Integer> all = new ArrayList<>(List.of(UNKNOWN_LINK));
    pinned.reader().topology().links().forEach(link -> all.add(link.getId()));
    return all;
  }

  /**
   * Visits at most {@code bindingsMax} bindings of at most {@value #LINKS_MAX} of these links, live
   * or expired, with their servers' times. Lifetimes are configured by subnet, so the sample is
   * spread evenly over the links.
   */
  static void forEach(
      PinnedSnapshot pinned,
      List<Integer> links,
      int bindingsMax,
      Consumer<BindingRecord> visitor) {
    int linkCount = Math.min(links.size(), LINKS_MAX);
    for (int i = 0; i < linkCount; i++) {
      forEachOnLink(
          pinned, links.get(i * links.size() / linkCount), bindingsMax / linkCount, visitor);
    }
  }

  /** Visits the first bindings of one link. */
  static void forEachOnLink(
      PinnedSnapshot pinned, int link, int bindingsMax, Consumer<BindingRecord> visitor) {
    List<KeyRange> range = KeyRange.of(new byte[0], List.of(link));
    try (RangeScan scan = new RangeScan(pinned, ColumnFamily.BINDING, true, 0, range)) {
      for (int count = 0; count < bindingsMax && scan.next(); count++) {
        BindingKey key = BindingKey.parse(scan.copyKey(), 0);
        visitor.accept(BindingCodec.decode(key, scan.copyValue()));
      }
    }
  }
}
