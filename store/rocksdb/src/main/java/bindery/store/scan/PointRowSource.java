package bindery.store.scan;

import bindery.store.row.BindingKey;
import bindery.store.row.EncodedClientData;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a few bindings by key for queries by client or address. Skips keys without a row. */
final class PointRowSource implements BindingRowSource {
  private final Function<BindingKey, byte @Nullable []> rows;
  private final Iterator<BindingKey> keys;
  private @Nullable BindingKey current;

  PointRowSource(List<BindingKey> keys, Function<BindingKey, byte @Nullable []> rows) {
    this.rows = rows;
    this.keys = keys.iterator();
  }

  @Override
  public boolean next(EncodedClientData row) {
    while (keys.hasNext()) {
      BindingKey key = keys.next();
      byte[] value = rows.apply(key);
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
