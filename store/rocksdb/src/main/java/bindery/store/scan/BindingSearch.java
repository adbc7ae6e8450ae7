package bindery.store.scan;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.rocks.RowBounds;
import bindery.store.rocks.RowReader;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.IndexedField;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRow;
import bindery.store.row.SearchIndexKeys;
import bindery.store.row.SearchTerm;
import bindery.store.scan.BindingDetails.LeaseDetails;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Searches a snapshot for an operator, through an index or by scanning all bindings. Expired leases
 * are included.
 *
 * <p>Methods block, and return false if the visitor stopped the search. Reads of ranges that can be
 * large bypass the block cache. Not thread-safe.
 */
public final class BindingSearch {
  // An iterator pins memtables and files, and a visitor may wait for a slow client.
  private static final int VISITS_PER_ITERATOR = 4_096;

  // A remote-ID key starts with the space and the size, followed by the enterprise number.
  private static final int ENTERPRISE_OFFSET = 4;
  private static final long ENTERPRISE_MAX = 0xffff_ffffL;
  private static final int NO_LINK = 0;

  private final PinnedSnapshot pinned;
  private final RowReader reader;
  private final Runnable onRow;
  private final AnswerClocks clocks;
  private final boolean hasSearchIndex;

  /** Receives the leases that a search finds. */
  @FunctionalInterface
  public interface Visitor {
    /** Returns false to stop the search. */
    boolean visit(BindingDetails binding, LeaseDetails lease);
  }

  /**
   * Searches a snapshot that the caller holds.
   *
   * @param onRow called for each row that is read; may pause the search, or throw to abort it
   */
  public BindingSearch(
      PinnedSnapshot pinned, AnswerClocks clocks, boolean hasSearchIndex, Runnable onRow) {
    this.hasSearchIndex = hasSearchIndex;
    this.clocks = clocks;
    this.pinned = pinned;
    this.reader = pinned.reader();
    this.onRow = onRow;
  }

  /** Returns true if the search index is complete, so that {@link #byTerm} can be used. */
  public boolean hasSearchIndex() {
    return hasSearchIndex;
  }

  /** Visits every lease. */
  public boolean all(Visitor visitor) {
    return scan(RangeScan.scanAll(pinned, ColumnFamily.BINDING), (row, size) -> true, visitor);
  }

  /** Visits the leases that belong to no link. */
  public boolean withoutLink(Visitor visitor) {
    return onLinks(List.of(NO_LINK), visitor);
  }

  /** Visits the leases on the links with these ids. */
  public boolean onLinks(List<Integer> links, Visitor visitor) {
    List<KeyRange> ranges = links.isEmpty() ? List.of() : KeyRange.of(new byte[0], links);
    return scan(
        new RangeScan(pinned, ColumnFamily.BINDING, true, 0, ranges), (row, size) -> true, visitor);
  }

  /**
   * Visits the leases of each binding whose row may contain one of the patterns. A row contains the
   * client's DUID, the hardware address, the relay data and the host names in their plain form.
   */
  public boolean containing(List<BytePattern> patterns, Visitor visitor) {
    return scan(
        RangeScan.scanAll(pinned, ColumnFamily.BINDING),
        (row, size) -> BytePattern.anyOccursIn(patterns, row, size),
        visitor);
  }

  private interface RowFilter {
    boolean accepts(byte[] row, int size);
  }

  private boolean scan(RangeScan scan, RowFilter filter, Visitor visitor) {
    try (scan) {
      long visits = 0;
      while (scan.next()) {
        onRow.run();
        int size = scan.readValue();
        if (filter.accepts(scan.value(), size)) {
          BindingKey key = BindingKey.parse(scan.copyKey(), 0);
          if (!visitLeases(
              BindingDetails.decode(key, Arrays.copyOf(scan.value(), size), clocks), visitor)) {
            return false;
          }
          if (++visits % VISITS_PER_ITERATOR == 0) {
            scan.suspend();
          }
        }
      }
    }
    return true;
  }

  /** Visits the client's leases on all links. */
  public boolean byClient(Duid client, Visitor visitor) {
    return visitIndex(
        ColumnFamily.CLIENT,
        Keys.clientPrefix(Keys.GLOBAL_SPACE, client),
        key -> Keys.parseClient(key).binding(),
        visitor);
  }

  /** Visits the leases of the bindings with this relay-ID. */
  public boolean byRelayId(Duid relay, Visitor visitor) {
    return visitIndex(
        ColumnFamily.RELAY,
        Keys.relayPrefix(Keys.GLOBAL_SPACE, relay),
        key -> Keys.parseRelay(key).binding(),
        visitor);
  }

  /** Visits the leases of the bindings with this remote-ID. */
  public boolean byRemoteId(RemoteId remote, Visitor visitor) {
    return visitIndex(
        ColumnFamily.REMOTE,
        Keys.remotePrefix(Keys.GLOBAL_SPACE, remote),
        key -> Keys.parseRemote(key).binding(),
        visitor);
  }

  /**
   * Visits the leases of the bindings that have this term in the search index, each once. Some of
   * them may lack the searched value.
   */
  public boolean byTerm(SearchTerm term, Visitor visitor) {
    KeyRange rows = term.rowsIn(SearchIndexKeys.BINDING_ROWS);
    try (RangeScan scan = new RangeScan(pinned, ColumnFamily.HISTORY, false, 0, List.of(rows))) {
      while (scan.next()) {
        onRow.run();
        byte[] indexKey = scan.copyKey();
        BindingKey key = SearchIndexKeys.binding(indexKey);
        BindingRecord binding = BindingCodec.decode(key, readRow(reader, key));
        if ((term.isWhole() || isFirstRow(indexKey, rows, binding))
            && !visitLeases(BindingDetails.of(binding, clocks), visitor)) {
          return false;
        }
      }
    }
    return true;
  }

  // A binding has two rows in the range if two of its host names have the same first label.
  private static boolean isFirstRow(byte[] indexKey, KeyRange rows, BindingRecord binding) {
    return SearchIndexKeys.ofBinding(binding).stream()
        .noneMatch(
            key -> !RowBounds.isBefore(key, rows.from()) && RowBounds.isBefore(key, indexKey));
  }

  /**
   * Visits the leases of the bindings that have a remote-ID of 1..1,020 octets after any enterprise
   * number, each once. Some of them may lack it.
   */
  public boolean byBareRemoteId(Bytes id, Visitor visitor) {
    long enterpriseMax = hasSearchIndex ? IndexedField.ASSIGNED_ENTERPRISE_MAX : ENTERPRISE_MAX;
    Set<RemoteId> searched = new HashSet<>();
    // A binding may have the same ID under several enterprise numbers.
    Visitor once =
        (binding, lease) ->
            binding.remoteIds().stream().anyMatch(searched::contains)
                || visitor.visit(binding, lease);
    for (RemoteId remote : withEachEnterprise(id, enterpriseMax)) {
      if (!byRemoteId(remote, once)) {
        return false;
      }
      searched.add(remote);
    }
    return !hasSearchIndex || byTerm(IndexedField.REMOTE_ID.termOfMainPart(id), once);
  }

  /** Returns the remote-IDs that the store may have. Takes a seek for each enterprise in use. */
  private List<RemoteId> withEachEnterprise(Bytes id, long enterpriseMax) {
    byte[] first = Keys.remotePrefix(Keys.GLOBAL_SPACE, remoteId(0, id));
    byte[] target = Arrays.copyOf(first, ENTERPRISE_OFFSET + Integer.BYTES);
    List<RemoteId> candidates = new ArrayList<>();
    try (RangeScan scan = openRange(ColumnFamily.REMOTE, Arrays.copyOf(first, ENTERPRISE_OFFSET))) {
      long enterprise = -1;
      while (enterprise < enterpriseMax) {
        ByteBuffer.wrap(target).putInt(ENTERPRISE_OFFSET, (int) (enterprise + 1));
        if (!scan.seek(target)) {
          break;
        }
        onRow.run();
        enterprise = Keys.parseRemote(scan.copyKey()).remote().enterprise();
        candidates.add(remoteId(enterprise, id));
      }
    }
    return candidates;
  }

  private static RemoteId remoteId(long enterprise, Bytes id) {
    ByteBuffer octets = ByteBuffer.allocate(Integer.BYTES + id.size());
    return new RemoteId(Bytes.wrap(octets.putInt((int) enterprise).put(id.toArray()).array()));
  }

  /** Visits the leases that contain the prefix, and those that it contains. */
  public boolean overlapping(Ipv6Prefix prefix, Visitor visitor) {
    if (!visitContained(prefix, LeaseKey.ofAddress(prefix.address()), visitor)) {
      return false;
    }
    for (int length : reader.database().bounds().prefixLengths()) {
      Ipv6Prefix first = new Ipv6Prefix(prefix.address().masked(length), length);
      Ipv6Prefix range = length < prefix.length() ? first : prefix;
      if (!visitContained(range, LeaseKey.ofPrefix(first), visitor)) {
        return false;
      }
    }
    return true;
  }

  /** Visits the leases in the range that have the kind and length of {@code first}. */
  private boolean visitContained(Ipv6Prefix range, LeaseKey first, Visitor visitor) {
    byte[] from = Keys.lease(Keys.GLOBAL_SPACE, first);
    byte[] common = Arrays.copyOf(from, from.length - Ipv6Address.SIZE + range.length() / 8);
    try (RangeScan scan = openRange(ColumnFamily.LEASE, common)) {
      BindingDetails binding = null;
      for (boolean hasRow = scan.seek(from); hasRow; hasRow = scan.next()) {
        onRow.run();
        LeaseKey key = Keys.parseLease(scan.copyKey());
        if (!range.contains(key.prefix())) {
          break;
        }
        BindingKey bindingKey = LeaseRow.decode(scan.copyValue()).binding();
        if (bindingKey == null) {
          continue;
        }
        if (binding == null || !binding.key().equals(bindingKey)) {
          binding = read(bindingKey);
        }
        for (LeaseDetails lease : binding.leases()) {
          if (lease.stored().key().equals(key) && !visitor.visit(binding, lease)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /**
   * Returns the relay data that a leasequery answer has for a visited binding. Unlike that in its
   * details, it is empty after a direct exchange.
   */
  public Bytes answeredRelayData(BindingKey key) {
    byte[] row = readRow(reader, key);
    EncodedClientData answer = new EncodedClientData();
    answer.wrap(row, 0, row.length);
    byte[] relayData = new byte[answer.relayDataSize()];
    answer.copyRelayData(relayData, 0);
    return Bytes.wrap(relayData);
  }

  /** Runs {@link BindingCensus#take} at {@code now}, in seconds since 2000. */
  public BindingCensus census(long revision, long now, long rowsMax) {
    return BindingCensus.take(pinned, clocks, revision, now, rowsMax, onRow);
  }

  /** Counts the bindings without reading their rows, up to a limit. */
  public long count(long rowsMax) {
    long count = 0;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.BINDING)) {
      for (; count < rowsMax && scan.next(); count++) {
        onRow.run();
      }
    }
    return count;
  }

  private boolean visitIndex(
      ColumnFamily index, byte[] prefix, Function<byte[], BindingKey> parser, Visitor visitor) {
    try (RangeScan scan = openRange(index, prefix)) {
      while (scan.next()) {
        onRow.run();
        if (!visitLeases(read(parser.apply(scan.copyKey())), visitor)) {
          return false;
        }
      }
    }
    return true;
  }

  private RangeScan openRange(ColumnFamily family, byte[] prefix) {
    // Without the cache, each seek in a large store would read the index blocks of its files again.
    boolean isBulk = family == ColumnFamily.RELAY || family == ColumnFamily.LEASE;
    return new RangeScan(pinned, family, isBulk, 0, KeyRange.of(prefix, List.of()));
  }

  private BindingDetails read(BindingKey key) {
    return BindingDetails.decode(key, readRow(reader, key), clocks);
  }

  /** Reads a binding that an index names. */
  static byte[] readRow(RowReader reader, BindingKey key) {
    byte[] row = reader.get(ColumnFamily.BINDING, key.toBytes());
    if (row == null) {
      throw Keys.corrupt(
          "index: it points to the missing binding",
          key.toBytes(),
          "a row in column family binding");
    }
    return row;
  }

  private static boolean visitLeases(BindingDetails binding, Visitor visitor) {
    for (LeaseDetails lease : binding.leases()) {
      if (!visitor.visit(binding, lease)) {
        return false;
      }
    }
    return true;
  }
}
