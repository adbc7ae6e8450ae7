package bindery.client.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExternalSorterTest {
  private static final int ROW_SIZE = 2 + 4 + 4;

  /** Returns a row with a 4-byte key, and a payload that must not affect the order. */
  private static byte[] row(int key, int payload) {
    return ByteBuffer.allocate(ROW_SIZE).putShort((short) 4).putInt(key).putInt(payload).array();
  }

  private static List<Integer> keys(ExternalSorter rows) throws IOException {
    List<Integer> keys = new ArrayList<>();
    try (ExternalSorter.Cursor cursor = rows.sorted()) {
      for (byte[] row = cursor.next(); row != null; row = cursor.next()) {
        keys.add(ByteBuffer.wrap(row).getInt(2));
      }
    }
    return keys;
  }

  private static long fileCount(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.count();
    }
  }

  @Test
  void sorted_beyondFileLimit_returnsAllInOrder(@TempDir Path directory) throws IOException {
    List<Integer> keys = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      keys.add(i / 2); // each twice
    }
    Collections.shuffle(keys, new Random(7));
    try (ExternalSorter rows =
        new ExternalSorter(directory, 100 * (ROW_SIZE + 32))) { // 200 files of 100
      for (int key : keys) {
        rows.put(row(key, keys.size() - key));
      }
      assertThat(fileCount(directory))
          .isZero(); // the files are unlinked, so none can be left behind

      Collections.sort(keys);
      assertThat(keys(rows)).isEqualTo(keys);
    }
    assertThat(fileCount(directory)).isZero();
  }

  @Test
  void sorted_rowsThatFitInMemory_createNoFile(@TempDir Path directory) throws IOException {
    try (ExternalSorter rows = new ExternalSorter(directory, 1 << 20)) {
      rows.put(row(0x8000_0000, 1));
      rows.put(row(1, 2));

      assertThat(fileCount(directory)).isZero();
      assertThat(keys(rows)).containsExactly(1, 0x8000_0000); // unsigned
    }
  }

  @Test
  void sorted_noRows_isEmpty(@TempDir Path directory) throws IOException {
    try (ExternalSorter rows = new ExternalSorter(directory, 1)) {
      assertThat(keys(rows)).isEmpty();
    }
  }
}
