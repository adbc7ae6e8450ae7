package bindery.store.scan;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.Keys;
import bindery.wire.DhcpOption;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bindings by link and by relay at one revision.
 *
 * @param bindings including those whose leases have all expired; likewise {@code byLink}
 * @param live the bindings with a live lease
 * @param withRelayData those of them that have relay data
 * @param leasesWithoutRelayData the live leases of the other live bindings
 * @param isPartial true if counting reached the limit on rows, links or relays
 * @param byLink by link id; 0 for bindings without a link
 * @param byRelay the bindings with a live lease, by the relay-IDs of the newest relayed exchange
 * @param byLinkAddress the relayed bindings with a live lease and no relay-ID, by the innermost
 *     link-address that is set
 */
public record BindingCensus(
    long revision,
    long bindings,
    long live,
    long withRelayData,
    long leasesWithoutRelayData,
    boolean isPartial,
    Map<Integer, Long> byLink,
    Map<Duid, Long> byRelay,
    Map<Ipv6Address, Long> byLinkAddress) {
  public static final int GROUPS_MAX = 100_000;

  public BindingCensus {
    // Map.copyOf probes linearly, which takes minutes for the close hashes of consecutive IDs.
    byLink = Collections.unmodifiableMap(new HashMap<>(byLink));
    byRelay = Collections.unmodifiableMap(new HashMap<>(byRelay));
    byLinkAddress = Collections.unmodifiableMap(new HashMap<>(byLinkAddress));
  }

  /**
   * Counts the bindings in the caller's snapshot at {@code now}, in seconds since 2000. Blocks
   * while it reads up to {@code rowsMax} rows twice, and calls {@code onRow} for each read.
   */
  static BindingCensus take(
      PinnedSnapshot pinned,
      AnswerClocks clocks,
      long revision,
      long now,
      long rowsMax,
      Runnable onRow) {
    Map<Integer, Long> byLink = new HashMap<>();
    Map<Duid, Long> byRelay = new HashMap<>();
    Map<Ipv6Address, Long> byLinkAddress = new HashMap<>();
    EncodedClientData row = new EncodedClientData();
    RowTimeConverter converter = new RowTimeConverter(pinned.reader(), clocks);
    byte[] relayData = new byte[0xffff];
    long bindings = 0;
    long live = 0;
    long withRelayData = 0;
    long leasesWithoutRelayData = 0;
    long relayed = 0;
    boolean hasOverflow = false;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.BINDING)) {
      for (; bindings < rowsMax && scan.next(); bindings++) {
        onRow.run();
        BindingKey key = BindingKey.parse(scan.copyKey(), 0);
        hasOverflow |= !increment(byLink, key.link());
        if (read(scan, key, converter, row).isLive(now)) {
          int size = row.copyRelayData(relayData, 0);
          live++;
          withRelayData += size > 0 ? 1 : 0;
          leasesWithoutRelayData += size > 0 ? 0 : row.liveLeaseCount(now);
          Ipv6Address linkAddress = linkAddressWithoutRelayId(relayData, size);
          hasOverflow |= linkAddress != null && !increment(byLinkAddress, linkAddress);
        }
      }
    }
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.RELAY)) {
      for (; relayed < rowsMax && scan.next(); relayed++) {
        onRow.run();
        var key = Keys.parseRelay(scan.copyKey());
        if (read(scan, key.binding(), converter, row).isLive(now)) {
          hasOverflow |= !increment(byRelay, key.relay());
        }
      }
    }
    boolean isPartial = hasOverflow || bindings >= rowsMax || relayed >= rowsMax;
    return new BindingCensus(
        revision,
        bindings,
        live,
        withRelayData,
        leasesWithoutRelayData,
        isPartial,
        byLink,
        byRelay,
        byLinkAddress);
  }

  private static EncodedClientData read(
      RangeScan scan, BindingKey key, RowTimeConverter converter, EncodedClientData row) {
    scan.readInto(row);
    converter.convert(row, () -> key);
    return row;
  }

  /**
   * Returns the innermost link-address that is set, or {@code ::} if none is. Returns null if there
   * is no relay, or a relay sent a valid relay-ID.
   */
  private static @Nullable Ipv6Address linkAddressWithoutRelayId(byte[] relayData, int size) {
    List<RelayHop> hops = RelayData.hopsOf(relayData, size);
    for (RelayHop hop : hops) {
      for (DhcpOption option : hop.options()) {
        if (option.code() == OptionCode.RELAY_ID && Duid.isValidSize(option.data().size())) {
          return null;
        }
      }
    }
    return hops.isEmpty() ? null : RelayData.nearest(hops, RelayHop::linkAddress).linkAddress();
  }

  /** Returns false if the key is new and the map is full. */
  private static <K> boolean increment(Map<K, Long> counts, K key) {
    if (counts.size() >= GROUPS_MAX && !counts.containsKey(key)) {
      return false;
    }
    counts.merge(key, 1L, Long::sum);
    return true;
  }
}
