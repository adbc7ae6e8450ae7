package bindery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.StoreChecksums;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.ColumnFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Cache;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests that damaged table files are recognized, and that the rest of the store keeps working. */
class StoreDamageTest {
  private static final byte[] KEY = {1, 2, 3};

  private final Path directory;
  private final RocksDbFixture fixture;
  private final RocksDbHandle database;
  private final Path table;

  StoreDamageTest(@TempDir Path directory) {
    this.directory = directory;
    fixture = new RocksDbFixture(directory);
    database = fixture.database();
    writeTable(ColumnFamily.BINDING);
    table = Path.of(directory.toString(), database.db().getLiveFilesMetaData().get(0).fileName());
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private void writeTable(ColumnFamily family) {
    // With a single key, a compaction would move the tables without reading them.
    fixture.write(batch -> batch.put(family, KEY, new byte[100]).put(family, new byte[] {9}));
    fixture.flush();
  }

  private void flipBit() throws IOException {
    byte[] bytes = Files.readAllBytes(table);
    bytes[3] ^= 1;
    Files.write(table, bytes);
  }

  private void assertScrubFinds(String kind) {
    assertThatThrownBy(() -> StoreChecksums.verifyOpen(database, () -> false))
        .isInstanceOf(StoreDamagedException.class)
        .hasMessageContaining(kind);
  }

  @Test
  void getAll_corruptBlock_failsAndIsRemembered() throws IOException {
    flipBit();

    assertThatThrownBy(() -> database.reader().getAll(ColumnFamily.BINDING, List.of(KEY)))
        .isInstanceOf(StoreDamagedException.class);
    assertThat(database.pollDamage()).isPresent();
    assertThat(database.pollDamage()).isEmpty();
  }

  @Test
  void scrub_missingTable_isDamage() throws IOException {
    Files.delete(table);

    assertScrubFinds("missing");
  }

  @Test
  void scrub_missingCurrentFile_isDamage() throws IOException {
    Files.delete(directory.resolve("CURRENT"));

    assertScrubFinds("missing");
  }

  @Test
  void scrub_tableReplacedMeanwhile_passes() {
    writeTable(ColumnFamily.BINDING);

    StoreChecksums.verifyOpen(
        database,
        () -> {
          try {
            database.db().compactRange(database.handle(ColumnFamily.BINDING));
          } catch (RocksDBException e) {
            throw new AssertionError(e);
          }
          await().until(() -> Files.notExists(table));
          return false;
        });

    assertThat(table).doesNotExist();
  }

  @Test
  void scrub_corruptTable_pausesOnlyItsCompaction_soWritesContinue() throws IOException {
    flipBit();
    assertScrubFinds("corrupt");

    for (int i = 0; i < 40; i++) { // beyond the number of files at which RocksDB stops writes
      writeTable(ColumnFamily.BINDING);
    }
    for (int i = 0; i < 4; i++) {
      writeTable(ColumnFamily.CLIENT);
    }

    await().until(() -> database.db().getLiveFilesMetaData().size() == 41 + 1);
  }

  @Test
  void openAsDamaged_compactsOnlyAfterAScrub(@TempDir Path other) {
    try (Cache cache = RocksDbOptions.newCache(8L << 20)) {
      RocksDbHandle opened =
          RocksDbHandle.open(
              other, cache, new StoreOptions(8L << 20, RocksDbFixture.MEMTABLE_BYTES), true);
      try {
        for (int i = 0; i < 20; i++) {
          opened.write(
              opened
                  .newBatch()
                  .put(ColumnFamily.CLIENT, KEY)
                  .put(ColumnFamily.CLIENT, new byte[] {9}));
          opened.flush();
        }
        assertThat(opened.db().getLiveFilesMetaData()).hasSize(20);

        StoreChecksums.verifyOpen(opened, () -> false);

        await().until(() -> opened.db().getLiveFilesMetaData().size() == 1);
      } finally {
        opened.release();
      }
    }
  }

  @Test
  void ioError_isDamageOnlyIfAReadFailed() {
    assertThat(ioError("While pread offset 0 len 4096: 9.sst: Input/output error"))
        .isInstanceOf(StoreDamagedException.class);
    assertThat(
            List.of(
                ioError("While appending to file: 9.sst: Input/output error"),
                ioError("While open a file for random read: 9.sst: Too many open files")))
        .noneMatch(StoreDamagedException.class::isInstance);
  }

  private static StoreException ioError(String text) {
    return RocksDbHandle.toStoreException(
        "failed",
        new RocksDBException(text, new Status(Status.Code.IOError, Status.SubCode.None, text)));
  }
}
