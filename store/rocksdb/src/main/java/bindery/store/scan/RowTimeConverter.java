package bindery.store.scan;

import bindery.store.rocks.RowReader;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.EncodedClientData;
import java.util.function.Supplier;

/**
 * Converts the rows of one read to cluster time. Costs a point read for each row if the sources'
 * clocks differ, because a pre-encoded row does not name its sources.
 */
record RowTimeConverter(RowReader reader, AnswerClocks clocks) {
  void convert(EncodedClientData row, Supplier<BindingKey> currentKey) {
    if (!clocks.tryConvert(row)) {
      BindingKey key = currentKey.get();
      row.wrap(clocks.toClusterTime(BindingCodec.decode(key, BindingSearch.readRow(reader, key))));
    }
  }
}
