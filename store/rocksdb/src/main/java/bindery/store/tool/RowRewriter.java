package bindery.store.tool;

import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;

/** Scans rows and writes the changes that a visitor derives from them, in bounded batches. */
final class RowRewriter {
  private static final int READ_BYTES_PER_BATCH = 256 << 10;

  interface Visitor {
    void visit(byte[] key, byte[] row, RowBatch batch);
  }

  private RowRewriter() {}

  static void deleteAll(RocksDbHandle database, ColumnFamily family, KeyRange range) {
    rewrite(database, family, range, (key, row, batch) -> batch.delete(family, key));
  }

  /** Visits the rows as they were before the call. All changes are visible when it returns. */
  static void rewrite(
      RocksDbHandle database, ColumnFamily family, KeyRange range, Visitor visitor) {
    RowBatch batch = database.newBatch();
    long readBytes = 0;
    try (RowIterator rows = database.reader().range(family, range.from(), range.to())) {
      while (rows.next()) {
        byte[] key = rows.key();
        byte[] row = rows.value();
        visitor.visit(key, row, batch);
        readBytes += key.length + row.length;
        if (readBytes >= READ_BYTES_PER_BATCH) {
          database.writeAndClear(batch);
          readBytes = 0;
        }
      }
    }
    database.write(batch);
  }
}
