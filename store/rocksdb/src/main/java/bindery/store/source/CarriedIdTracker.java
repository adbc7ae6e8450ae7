package bindery.store.source;

import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.MetaKey;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tracks whether any source supplies relay-IDs and remote-IDs. While none does, a query by such an
 * ID is refused: an empty answer would make the relay withdraw its routes.
 *
 * <p>The marker for a kind of ID is set by the first binding that carries it. It is reset only
 * after a source was removed, and only if no binding carries it then.
 */
public final class CarriedIdTracker {
  private final RowReader reader;
  private final Marker relay;
  private final Marker remote;

  private static final class Marker {
    final MetaKey key;
    boolean isStored;
    boolean isCarried;

    Marker(RowReader reader, MetaKey key) {
      this.key = key;
      isStored = reader.get(key) != null;
      isCarried = isStored;
    }

    void writeTo(RowBatch batch) {
      if (isCarried && !isStored) {
        batch.put(ColumnFamily.META, key.toBytes(), MetaRowCodec.encodeMarker());
      } else if (!isCarried && isStored) {
        batch.delete(key);
      }
      isStored = isCarried;
    }
  }

  public CarriedIdTracker(RowReader reader) {
    this.reader = reader;
    relay = new Marker(reader, MetaKey.CARRIED_RELAY_ID);
    remote = new Marker(reader, MetaKey.CARRIED_REMOTE_ID);
  }

  public void track(BindingRecord binding) {
    relay.isCarried |= !binding.relayIds().isEmpty();
    remote.isCarried |= !binding.remoteIds().isEmpty();
  }

  /**
   * Resets each kind of ID that no stored binding carries.
   *
   * @param isDeleted tests whether the current batch deletes a stored binding
   */
  public void resetUnused(Predicate<BindingKey> isDeleted) {
    relay.isCarried =
        isIndexed(ColumnFamily.RELAY, key -> Keys.parseRelay(key).binding(), isDeleted);
    remote.isCarried =
        isIndexed(ColumnFamily.REMOTE, key -> Keys.parseRemote(key).binding(), isDeleted);
  }

  private boolean isIndexed(
      ColumnFamily index, Function<byte[], BindingKey> parse, Predicate<BindingKey> isDeleted) {
    try (RowIterator range = reader.all(index)) {
      while (range.next()) {
        if (!isDeleted.test(parse.apply(range.key()))) {
          return true;
        }
      }
    }
    return false;
  }

  public void writeTo(RowBatch batch) {
    relay.writeTo(batch);
    remote.writeTo(batch);
  }
}
