package bindery.store;

import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tracks whether any source supplies relay-IDs and remote-IDs. While none does, a query by such an
 * ID is refused: an empty answer would make the relay withdraw its routes.
 *
 * <p>A kind of ID is set by the first binding that carries it. It is reset only after a source was
 * removed, and only if no binding carries it then.
 */
final class CarriedIds {
  private final RowReader rows;
  private final Kind relay;
  private final Kind remote;

  private static final class Kind {
    final MetaKey key;
    boolean isStored;
    boolean isCarried;

    Kind(RowReader rows, MetaKey key) {
      this.key = key;
      isStored = rows.get(key) != null;
      isCarried = isStored;
    }

    void writeTo(RowBatch batch) {
      if (isCarried && !isStored) {
        batch.put(Family.META, key.octets(), MetaRow.mark());
      } else if (!isCarried && isStored) {
        batch.delete(Family.META, key.octets());
      }
      isStored = isCarried;
    }
  }

  CarriedIds(RowReader rows) {
    this.rows = rows;
    relay = new Kind(rows, MetaKey.CARRIED_RELAY_ID);
    remote = new Kind(rows, MetaKey.CARRIED_REMOTE_ID);
  }

  /** Notes a binding that is written. */
  void note(BindingRecord binding) {
    relay.isCarried |= !binding.relayIds().isEmpty();
    remote.isCarried |= !binding.remoteIds().isEmpty();
  }

  /**
   * Resets each kind of ID that no stored binding carries.
   *
   * @param isDeleted tests whether the current batch deletes a stored binding
   */
  void forgetUnused(Predicate<BindingKey> isDeleted) {
    relay.isCarried = isIndexed(Family.RELAY, key -> Keys.parseRelay(key).binding(), isDeleted);
    remote.isCarried = isIndexed(Family.REMOTE, key -> Keys.parseRemote(key).binding(), isDeleted);
  }

  private boolean isIndexed(
      Family index, Function<byte[], BindingKey> parse, Predicate<BindingKey> isDeleted) {
    try (RowRange range = rows.all(index)) {
      while (range.next()) {
        if (!isDeleted.test(parse.apply(range.key()))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Adds what changed to the batch. */
  void writeTo(RowBatch batch) {
    relay.writeTo(batch);
    remote.writeTo(batch);
  }
}
