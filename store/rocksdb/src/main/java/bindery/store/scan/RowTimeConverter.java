package bindery.store.scan;

import bindery.store.rocks.RowReader;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.EncodedClientData;
import java.util.function.Supplier;

/**
 * Converts the rows of one read to cluster time. A row that cannot be converted in place costs a
 * point read and a new encoding.
 */
record RowTimeConverter(RowReader reader, AnswerClocks clocks) {
  void convert(EncodedClientData row, Supplier<BindingKey> currentKey) {
    if (!clocks.tryConvert(row)) {
      BindingKey key = currentKey.get();
      row.wrap(clocks.toClusterTime(BindingCodec.decode(key, BindingSearch.readRow(reader, key))));
    }
  }
}
