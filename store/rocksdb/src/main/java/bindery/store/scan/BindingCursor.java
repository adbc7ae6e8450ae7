package bindery.store.scan;

import bindery.model.Ipv6Address;
import bindery.store.model.SlowReadException;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowReader;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import java.util.List;
import java.util.function.Supplier;

/**
 * Iterates in key order over the bindings that match a {@link BindingSelector}, returning each
 * once. Bindings whose leases have all expired are included (check {@link
 * EncodedClientData#isLive}), except in a search by address. Registered addresses are omitted.
 * Times are in cluster time.
 *
 * <p>Not thread-safe. Holds up to two RocksDB iterators, one row and its snapshot until the caller
 * closes it. Call {@link #suspend} before a pause.
 */
public final class BindingCursor implements AutoCloseable {
  private static final int CACHE_ONLY_ROWS_MAX = 16;

  private final PinnedSnapshot pinned;
  private final BindingRowSource source;
  private final RowTimeConverter converter;
  private final Supplier<BindingKey> currentKey;
  private final EncodedClientData row = new EncodedClientData();
  private long readsLeft;
  private boolean hasCurrent;
  private boolean exhausted;
  private boolean closed;

  private BindingCursor(
      PinnedSnapshot pinned, BindingRowSource source, RowTimeConverter converter) {
    this.converter = converter;
    this.pinned = pinned;
    this.source = source;
    currentKey = source::key;
    readsLeft = pinned.isCacheOnly() ? CACHE_ONLY_ROWS_MAX + 1 : Long.MAX_VALUE;
  }

  /** Opens a cursor over a snapshot that the caller holds during the call. */
  public static BindingCursor open(
      PinnedSnapshot pinned,
      BindingSelector selector,
      boolean bulk,
      long now,
      AnswerClocks clocks) {
    RowTimeConverter converter = new RowTimeConverter(pinned.reader(), clocks);
    pinned.retain();
    try {
      return new BindingCursor(
          pinned, openSource(pinned, selector, bulk, now, converter), converter);
    } catch (RuntimeException e) {
      pinned.release();
      throw e;
    }
  }

  // Uses instanceof because Java 17 has no switch over sealed types.
  private static BindingRowSource openSource(
      PinnedSnapshot pinned,
      BindingSelector selector,
      boolean bulk,
      long now,
      RowTimeConverter converter) {
    List<Integer> links = selector.links();
    if (selector instanceof BindingSelector.All) {
      return new RangeRowSource(
          pinned, ColumnFamily.BINDING, bulk, KeyRange.of(new byte[0], links), 0);
    }
    if (selector instanceof BindingSelector.ByLink) {
      // An empty list would otherwise select every binding.
      List<KeyRange> ranges = links.isEmpty() ? List.of() : KeyRange.of(new byte[0], links);
      return new RangeRowSource(pinned, ColumnFamily.BINDING, bulk, ranges, 0);
    }
    if (selector instanceof BindingSelector.ByRelay byRelay) {
      byte[] prefix = Keys.relayPrefix(Keys.GLOBAL_SPACE, byRelay.relay());
      List<KeyRange> ranges = KeyRange.of(prefix, links);
      return new RangeRowSource(pinned, ColumnFamily.RELAY, bulk, ranges, prefix.length);
    }
    if (selector instanceof BindingSelector.ByRemote byRemote) {
      byte[] prefix = Keys.remotePrefix(Keys.GLOBAL_SPACE, byRemote.remote());
      return new IndexedRowSource(pinned, bulk, KeyRange.of(prefix, links), prefix.length);
    }
    if (selector instanceof BindingSelector.ByClient byClient) {
      List<BindingKey> keys = pinned.reader().bindingsOf(byClient.client());
      keys.removeIf(key -> !links.isEmpty() && !links.contains(key.link()));
      RowReader reader = pinned.reader();
      return new PointRowSource(keys, key -> reader.get(ColumnFamily.BINDING, key.toBytes()));
    }
    if (selector instanceof BindingSelector.ByAddress byAddress) {
      return findByAddress(new AddressSearch(pinned, now, converter), byAddress.address(), links);
    }
    throw new IllegalArgumentException("unknown type of binding selector: " + selector);
  }

  private static BindingRowSource findByAddress(
      AddressSearch search, Ipv6Address address, List<Integer> links) {
    AddressSearch.Holder holder = search.findHolder(address);
    if (holder == null || !(links.isEmpty() || links.contains(holder.key.link()))) {
      return new PointRowSource(List.of(), key -> null);
    }
    return new PointRowSource(List.of(holder.key), key -> holder.row);
  }

  /**
   * Moves to the next binding.
   *
   * @return false at the end and on every later call
   * @throws StoreException if RocksDB fails or a row is corrupt
   * @throws IllegalStateException if the cursor is closed
   */
  public boolean next() {
    if (closed) {
      throw new IllegalStateException("the binding cursor is closed");
    }
    do {
      if (readsLeft-- == 0) {
        throw new SlowReadException("the cursor has too many rows");
      }
      hasCurrent = !exhausted && source.next(row);
    } while (hasCurrent && row.isRegistered());
    exhausted = !hasCurrent;
    if (hasCurrent) {
      if (converter.clocks().dependsOnSources(row)) {
        source.readWholeRow(row);
      }
      converter.convert(row, currentKey);
    }
    return hasCurrent;
  }

  /** Returns the link of the current binding, or 0 if unknown. */
  public int linkId() {
    checkCurrent();
    return source.linkId();
  }

  public BindingKey key() {
    checkCurrent();
    return source.key();
  }

  /** Returns the current row. The object is reused. */
  public EncodedClientData row() {
    checkCurrent();
    return row;
  }

  private void checkCurrent() {
    if (!hasCurrent || closed) {
      throw new IllegalStateException("the cursor has no current binding");
    }
  }

  /**
   * Releases the iterators, and with them the memtables and files that RocksDB has since replaced.
   * The current row stays valid. The next move costs one seek and continues in the same snapshot.
   */
  public void suspend() {
    if (!closed) {
      source.suspend();
    }
  }

  /** Releases the iterators and the snapshot. Idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      source.close();
      pinned.release();
    }
  }
}
