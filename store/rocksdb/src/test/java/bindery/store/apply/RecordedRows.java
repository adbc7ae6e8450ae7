package bindery.store.apply;

import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Holds all rows of a small store, so that a test can compare them or start from them. */
public record RecordedRows(List<Row> rows) {
  static final String RELEASE_1_0_0 = "released-rows-1.0.0.gz";

  // An empty name ends the rows of one store.
  private static final String FAMILY_COLUMN = "family";

  /** Holds one key and its value. */
  public record Row(ColumnFamily family, ByteString key, ByteString value) {}

  public static RecordedRows of(BindingStore store) {
    List<Row> rows = new ArrayList<>();
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        for (ColumnFamily family : ColumnFamily.values()) {
          try (RowIterator row = pinned.reader().all(family)) {
            while (row.next()) {
              rows.add(
                  new Row(
                      family, ByteString.copyFrom(row.key()), ByteString.copyFrom(row.value())));
            }
          }
        }
      } finally {
        pinned.release();
      }
    }
    return new RecordedRows(rows);
  }

  /** Creates a closed store with exactly these rows. */
  public void createStore(Path directory) {
    try (BindingStore store = BindingStore.open(directory, ApplyFixture.SMALL);
        StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        RocksDbHandle database = pinned.reader().database();
        RowBatch batch = database.newBatch();
        rows.forEach(
            row -> batch.put(row.family(), row.key().toByteArray(), row.value().toByteArray()));
        database.write(batch);
      } finally {
        pinned.release();
      }
    }
  }

  /** Returns the first stores of a recording. Fails if it has fewer. */
  static List<RecordedRows> read(String recording, int count) throws IOException {
    MessageColumns.Reader columns = MessageColumns.Reader.of(recording);
    List<RecordedRows> stores = new ArrayList<>();
    while (stores.size() < count) {
      stores.add(read(columns));
    }
    return stores;
  }

  static RecordedRows read(MessageColumns.Reader columns) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (ByteString name = columns.next(FAMILY_COLUMN);
        !name.isEmpty();
        name = columns.next(FAMILY_COLUMN)) {
      ColumnFamily family = ColumnFamily.valueOf(name.toStringUtf8());
      rows.add(new Row(family, columns.next(family + " key"), columns.next(family + " value")));
    }
    return new RecordedRows(rows);
  }

  void writeTo(MessageColumns.Writer columns) throws IOException {
    for (Row row : rows) {
      columns.add(FAMILY_COLUMN, ByteString.copyFromUtf8(row.family().name()));
      columns.add(row.family() + " key", row.key());
      columns.add(row.family() + " value", row.value());
    }
    columns.add(FAMILY_COLUMN, ByteString.EMPTY);
  }
}
