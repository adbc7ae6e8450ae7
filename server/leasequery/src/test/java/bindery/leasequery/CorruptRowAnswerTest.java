package bindery.leasequery;

import static bindery.leasequery.RawRequestor.DATA;
import static bindery.leasequery.RawRequestor.DONE;
import static bindery.leasequery.RawRequestor.REPLY;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.RawRequestor.Message;
import bindery.log.v1.Exchange;
import bindery.query.QueryStoreFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Tests an answer that hits a corrupt row partway through. */
final class CorruptRowAnswerTest {
  private static final int CLIENTS = 2_000;
  private static final String LINK = "20010db8000a00000000000000001234";

  // S-45, S-46: the intact bindings are sent, then DONE with a status and FIN. The node is
  // notified.
  @Test
  void corruptRow_midAnswer_terminatesAnswerAndNotifiesNode(@TempDir Path directory)
      throws Exception {
    try (QueryStoreFixture store =
        QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of())) {
      List<Exchange.Builder> exchanges = new ArrayList<>();
      for (int i = 1; i <= CLIENTS; i++) {
        exchanges.add(
            exchange(i, "a")
                .addLeases(address("2001:db8:a::" + Integer.toHexString(i), 3_600, 7_200)));
      }
      store.feed(exchanges.toArray(new Exchange.Builder[0]));
    }
    int before = 1_500;
    corruptBinding(directory, before);

    try (QueryStoreFixture store = QueryStoreFixture.reopen(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store).start();
        RawRequestor requestor = fixture.connect()) {
      List<Message> all = requestor.send(query(1, 4, LINK, "")).readAll();

      assertThat(all).hasSize(before + 1);
      assertThat(all.get(0).type()).isEqualTo(REPLY);
      assertThat(all.subList(1, before)).allMatch(m -> m.type() == DATA);
      assertThat(all.get(before).type()).isEqualTo(DONE);
      assertThat(all.get(before).status()).isEqualTo(11);
      assertThat(all.get(before).statusText()).isNotEmpty();
      assertThat(fixture.storeFailures).hasSize(1);
      assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    }
  }

  /** Corrupts the binding row with that index directly in RocksDB. */
  static void corruptBinding(Path directory, int index) throws IOException, RocksDBException {
    Path databasePath;
    try (Stream<Path> walk = Files.walk(directory)) {
      // The RocksDB directory is the one with an IDENTITY file.
      databasePath =
          walk.filter(path -> Files.exists(path.resolve("IDENTITY"))).findFirst().orElseThrow();
    }
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    try (Options options = new Options()) {
      for (byte[] name : RocksDB.listColumnFamilies(options, databasePath.toString())) {
        families.add(new ColumnFamilyDescriptor(name));
      }
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions options = new DBOptions();
        RocksDB database = RocksDB.open(options, databasePath.toString(), families, handles)) {
      for (ColumnFamilyHandle family : handles) {
        if (new String(family.getName(), java.nio.charset.StandardCharsets.US_ASCII)
            .equals("binding")) {
          corrupt(database, family, index);
        }
      }
      handles.forEach(ColumnFamilyHandle::close);
    }
  }

  private static void corrupt(RocksDB database, ColumnFamilyHandle family, int index)
      throws RocksDBException {
    try (RocksIterator iterator = database.newIterator(family)) {
      iterator.seekToFirst();
      for (int i = 0; i < index; i++) {
        iterator.next();
      }
      database.put(family, iterator.key(), new byte[] {(byte) 0xee, 1, 2, 3});
    }
  }
}
