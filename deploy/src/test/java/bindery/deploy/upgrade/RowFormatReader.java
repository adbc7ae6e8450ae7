package bindery.deploy.upgrade;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the format version of each binding row, which is its first byte, from the store of a
 * stopped node.
 */
final class RowFormatReader {
  private static final int CLIENT_OFFSET = 4; // after the link id

  private RowFormatReader() {}

  /** Returns the format of each binding row, by hexadecimal client DUID. */
  static Map<String, Integer> read(Path data) throws IOException, RocksDBException {
    RocksDB.loadLibrary();
    Path store = data.resolve("store");
    String generation = Files.readString(store.resolve("generation")).strip();
    List<ColumnFamilyDescriptor> families =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY),
            new ColumnFamilyDescriptor("binding".getBytes(StandardCharsets.US_ASCII)));
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    Map<String, Integer> formats = new TreeMap<>();
    try (DBOptions options = new DBOptions();
        ReadOptions totalOrder = new ReadOptions().setTotalOrderSeek(true);
        RocksDB db =
            RocksDB.openReadOnly(
                options, store.resolve(generation).toString(), families, handles)) {
      try (RocksIterator iterator = db.newIterator(handles.get(1), totalOrder)) {
        for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
          byte[] key = iterator.key();
          String client = HexFormat.of().formatHex(key, CLIENT_OFFSET, key.length);
          formats.put(client, (int) iterator.value()[0]);
        }
        iterator.status();
      } finally {
        handles.forEach(ColumnFamilyHandle::close);
      }
    }
    return formats;
  }
}
