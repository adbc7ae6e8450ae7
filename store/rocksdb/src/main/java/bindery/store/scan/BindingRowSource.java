package bindery.store.scan;

import bindery.store.row.BindingKey;
import bindery.store.row.EncodedClientData;

/** Supplies the rows that a {@link BindingCursor} iterates over. Not thread-safe. */
interface BindingRowSource extends AutoCloseable {
  /**
   * Moves to the next binding and wraps its row.
   *
   * @return false at the end, after which it is not called again
   * @throws StoreException if RocksDB fails or a row is corrupt
   */
  boolean next(EncodedClientData row);

  /** Wraps the whole row of the current binding, if {@link #next} gave only its client data. */
  default void readWholeRow(EncodedClientData row) {}

  int linkId();

  BindingKey key();

  /** Releases the iterators until the next move. */
  void suspend();

  @Override
  void close();
}
