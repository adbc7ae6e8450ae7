package bindery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.StoreCheckpoints;
import bindery.store.rocks.StoreChecksums;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.ColumnFamily;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Cache;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests that damaged files are recognized, and that the rest of the store keeps working. */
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

  private void assertScrubFinds(String kind) {
    assertThatThrownBy(() -> StoreChecksums.verifyOpen(database, () -> false))
        .isInstanceOf(StoreDamagedException.class)
        .hasMessageContaining(kind);
  }

  @Test
  void getAll_corruptBlock_failsAndIsRemembered() throws IOException {
    flipBit(table, 3);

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

  private Path manifest() throws IOException {
    return directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
  }

  private static void flipBit(Path file, long position) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(position);
      int original = open.read();
      open.seek(position);
      open.write(original ^ 16);
    }
  }

  private void assertScrubFindsFlips(Path file, int step) throws IOException {
    for (long position = Files.size(file) - 1; position >= 0; position -= step) {
      flipBit(file, position);
      assertScrubFinds(file.getFileName().toString());
      flipBit(file, position);
    }
    StoreChecksums.verifyOpen(database, () -> false);
  }

  @Test
  void scrub_corruptManifestOrCurrentFile_isDamage() throws IOException {
    assertScrubFindsFlips(manifest(), 5);
    assertScrubFindsFlips(directory.resolve("CURRENT"), 1);
  }

  @Test
  void scrub_manifestOfManyBlocks_verifiesAll() throws IOException {
    // The MANIFEST has each table's first and last key.
    fixture.write(batch -> batch.put(ColumnFamily.CLIENT, new byte[150_000]));
    fixture.flush();

    assertThat(Files.size(manifest())).isGreaterThan(300_000);
    assertScrubFindsFlips(manifest(), 30_000);
  }

  @Test
  void scrub_truncatedManifest_isDamage() throws IOException {
    Files.write(manifest(), new byte[0]);

    assertScrubFinds("is shorter than");
  }

  @Test
  void scrub_manifestRecordBeingAppended_passes() throws IOException {
    Files.write(manifest(), new byte[] {1, 2, 3, 4, 50, 0, 1, 9}, StandardOpenOption.APPEND);

    assertThatCode(() -> StoreChecksums.verifyOpen(database, () -> false))
        .doesNotThrowAnyException();
  }

  // RocksDB takes a record that seems to extend past the file for an interrupted write.
  @Test
  void checkpoint_corruptRecordLengthInManifest_fails(@TempDir Path other) throws IOException {
    long record = Files.size(manifest());
    writeTable(ColumnFamily.CLIENT);
    flipBit(manifest(), record + 5);

    assertThatThrownBy(() -> StoreCheckpoints.create(database, other.resolve("checkpoint")))
        .isInstanceOf(StoreDamagedException.class);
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
    flipBit(table, 3);
    assertScrubFinds("corrupt");

    assertOnlyBindingsAreNotCompacted();
  }

  @Test
  void compaction_corruptInput_isAbortedAndReported_soWritesContinue() throws IOException {
    flipBit(table, 3);

    assertOnlyBindingsAreNotCompacted();

    assertThat(database.pollDamage().orElseThrow()).hasMessageContaining(table.toString());
  }

  @Test
  void compaction_corruptInputAtOpen_isAborted_andResumesAfterACleanScrub(@TempDir Path other)
      throws IOException, RocksDBException {
    flipBit(table, 3);
    assertScrubFinds("corrupt");
    for (int i = 0; i < 4; i++) {
      writeTable(ColumnFamily.BINDING);
    }
    Path copy = other.resolve("copy");
    try (Checkpoint checkpoint = Checkpoint.create(database.db())) {
      checkpoint.createCheckpoint(copy.toString());
    }

    try (RocksDbFixture reopened = new RocksDbFixture(copy)) {
      await().until(() -> reopened.database().pollDamage().isPresent());
      flipBit(copy.resolve(table.getFileName()), 3);
      StoreChecksums.verifyOpen(reopened.database(), () -> false);

      await().until(() -> reopened.database().db().getLiveFilesMetaData().size() == 1);
    }
  }

  private void assertOnlyBindingsAreNotCompacted() {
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
