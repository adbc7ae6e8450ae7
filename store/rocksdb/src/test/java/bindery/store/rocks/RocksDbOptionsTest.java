package bindery.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.store.row.ColumnFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Cache;

/** Tests the options that a large or long-running store depends on. */
@Tag("slow")
final class RocksDbOptionsTest {
  // A file's filter is one block of up to 8 MiB, kept in the high-priority half of a shard.
  @ParameterizedTest
  @CsvSource({"8, 0", "64, 0", "127, 0", "128, 1", "384, 2", "512, 3", "1024, 4", "1048576, 4"})
  void cache_ofAnySize_hasShardsThatHoldALargeFilter(long mebibytes, int bits) {
    assertThat(RocksDbOptions.shardBits(mebibytes << 20)).isEqualTo(bits);
    assertThat(bits == 0 || mebibytes >> bits >= 64).isTrue();
  }

  // The MANIFEST has the first and last key of each file, so these flushes append over 3 MiB.
  @Test
  void manifest_afterManyFlushes_staysSmallAndValid(@TempDir Path directory) throws IOException {
    byte[] key = new byte[4 << 10];
    int flushes = 400;
    try (Cache cache = RocksDbOptions.newCache(StoreOptions.DEFAULT.cacheBytes())) {
      RocksDbHandle database = new RocksDbHandle(directory, cache, StoreOptions.DEFAULT);
      try {
        for (int i = 1; i <= flushes; i++) {
          database.write(database.newBatch().put(ColumnFamily.CLIENT, key, new byte[] {(byte) i}));
          database.flush();
          ManifestVerifier.verifyOpen(database);
        }
      } finally {
        database.release();
      }
      assertThat(manifestBytes(directory)).isBetween(1L, 2L << 20);

      RocksDbHandle reopened = new RocksDbHandle(directory, cache, StoreOptions.DEFAULT);
      try {
        assertThat(reopened.reader().get(ColumnFamily.CLIENT, key)).containsExactly((byte) flushes);
      } finally {
        reopened.release();
      }
    }
  }

  private static long manifestBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toFile().getName().startsWith("MANIFEST-"))
          .mapToLong(StoreDirectory::sizeBytes)
          .sum();
    }
  }
}
