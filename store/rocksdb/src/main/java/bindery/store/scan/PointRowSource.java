package bindery.store.scan;

import bindery.store.rocks.RowReader;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a few bindings by key for queries by client or address. Skips keys without a row. */
final class PointRowSource implements BindingRowSource {
  private final RowReader reader;
  private final Iterator<BindingKey> keys;
  private @Nullable BindingKey current;

  PointRowSource(RowReader reader, List<BindingKey> keys) {
    this.reader = reader;
    this.keys = keys.iterator();
  }

  @Override
  public boolean next(EncodedClientData row) {
    while (keys.hasNext()) {
      BindingKey key = keys.next();
      byte[] value = reader.get(ColumnFamily.BINDING, key.toBytes());
      if (value != null) {
        current = key;
        row.wrap(value, 0, value.length);
        return true;
      }
    }
    return false;
  }

  @Override
  public int linkId() {
    return key().link();
  }

  @Override
  public BindingKey key() {
    return Objects.requireNonNull(current);
  }

  @Override
  public void suspend() {}

  @Override
  public void close() {}
}
