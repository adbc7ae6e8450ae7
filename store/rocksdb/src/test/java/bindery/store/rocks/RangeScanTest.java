package bindery.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.store.RocksDbFixture;
import bindery.store.StoreView;
import bindery.store.row.BigEndian;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import bindery.store.row.RowEncoder;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeScanTest {
  private static final int ROWS = RangeScan.ROWS_PER_ITERATOR + 10;

  private final Path temp;

  RangeScanTest(@TempDir Path temp) {
    this.temp = temp;
  }

  // Like a census or a content hash of a store that is being written to.
  @Test
  void next_longScan_releasesInitialMemtables() {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            for (int i = 0; i < ROWS; i++) {
              batch.put(ColumnFamily.CLIENT, key(i));
            }
          });
      try (StoreView view = fixture.view()) {
        PinnedSnapshot pinned = view.pin();
        try (RangeScan scan =
            new RangeScan(pinned, ColumnFamily.CLIENT, true, 0, List.of(KeyRange.ALL))) {
          assertThat(scan.next()).isTrue();
          fixture.write(batch -> batch.delete(ColumnFamily.CLIENT, key(ROWS - 1)));
          fixture.flush();
          assertThat(view.stats().memtablePinnedBytes()).isPositive();
          for (int i = 1; i < ROWS; i++) {
            assertThat(scan.next()).isTrue();
            assertThat(BigEndian.getInt(scan.copyKey(), 0)).isEqualTo(i);
          }
          assertThat(view.stats().memtablePinnedBytes()).isZero();
          assertThat(scan.next()).isFalse();
        } finally {
          pinned.release();
        }
      }
    }
  }

  // A key's successor is that key plus a zero byte, even if a longer key was read before it.
  @Test
  void next_afterSuspend_skipsNoKeyThatExtendsPreviousOne() {
    List<byte[]> keys = List.of(bytes(0, 255), bytes(1), bytes(1, 0), bytes(1, 0, 0));
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(batch -> keys.forEach(key -> batch.put(ColumnFamily.CLIENT, key)));
      try (StoreView view = fixture.view()) {
        PinnedSnapshot pinned = view.pin();
        try (RangeScan scan =
            new RangeScan(pinned, ColumnFamily.CLIENT, true, 0, List.of(KeyRange.ALL))) {
          for (byte[] key : keys) {
            assertThat(scan.next()).isTrue();
            assertThat(scan.copyKey()).isEqualTo(key);
            scan.suspend();
          }
          assertThat(scan.next()).isFalse();
        } finally {
          pinned.release();
        }
      }
    }
  }

  private static byte[] bytes(int... values) {
    RowEncoder out = new RowEncoder(values.length);
    for (int value : values) {
      out.u8(value);
    }
    return out.toArray();
  }

  private static byte[] key(int number) {
    return new RowEncoder(4).u32(number).toArray();
  }
}
