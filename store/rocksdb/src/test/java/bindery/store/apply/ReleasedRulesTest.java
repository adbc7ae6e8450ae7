package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.DurableFiles;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.tool.StoreVerifier;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays random logs that a release has applied, and expects that release's results and rows, byte
 * for byte. Replicas of different versions depend on this.
 *
 * <p>{@link #main} makes a recording, with the jars of the release first on the class path. {@code
 * -Dreleased.logs=FILE} replays another one.
 */
final class ReleasedRulesTest {
  @Test
  void recordedLogs_giveTheReleasedResultsAndRows(@TempDir Path directory) throws IOException {
    String file = System.getProperty("released.logs");
    try (InputStream recording =
            file == null
                ? getClass().getResourceAsStream("released-logs.gz")
                : Files.newInputStream(Path.of(file));
        DataInputStream in =
            new DataInputStream(new BufferedInputStream(new GZIPInputStream(recording)))) {
      int logs = in.readInt();
      assertThat(logs).isPositive();
      for (int log = 0; log < logs; log++) {
        try (BindingStore store = RandomLog.open(directory.resolve("store"), in.readBoolean())) {
          int length = in.readInt();
          for (int index = 0; index < length; index++) {
            Command command = Command.parseDelimitedFrom(in);
            assertThat(digest(store.apply(1, index, command), store))
                .withFailMessage(failure(log, index, command))
                .isEqualTo(in.readInt());
          }
          assertThat(contentHash(store)).as("the hash of log %d", log).isEqualTo(in.readUTF());
        }
        DurableFiles.delete(directory.resolve("store"));
      }
    }
  }

  private static Supplier<String> failure(int log, int index, Command command) {
    return () ->
        "entry %d of log %d gives another result or other rows:%n%s".formatted(index, log, command);
  }

  /** Records logs. The arguments are the file, the release's level and the number of logs. */
  public static void main(String[] arguments) throws IOException {
    int logs = Integer.parseInt(arguments[2]);
    try (DataOutputStream out =
        new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0]))))) {
      out.writeInt(logs);
      for (int seed = 0; seed < logs; seed++) {
        int level = Integer.parseInt(arguments[1]);
        record(new RandomLog(seed, seed % 2 == 0 ? level : 1 + seed / 2 % level), out);
      }
    }
  }

  private static void record(RandomLog log, DataOutputStream out) throws IOException {
    Path directory = Files.createTempDirectory("bindery-recording");
    try (BindingStore store = log.open(directory)) {
      out.writeBoolean(log.splitsEntries());
      out.writeInt(RandomLog.LENGTH);
      for (int index = 0; index < RandomLog.LENGTH; index++) {
        RandomLog.Entry entry = log.applyNext(store);
        entry.command().writeDelimitedTo(out);
        out.writeInt(digest(entry.result(), store));
      }
      out.writeUTF(contentHash(store));
    } finally {
      DurableFiles.delete(directory);
    }
  }

  private static String contentHash(BindingStore store) {
    try (StoreView view = store.view()) {
      return HexFormat.of().formatHex(StoreVerifier.verify(view).contentHash().toArray());
    }
  }

  private static int digest(Result result, BindingStore store) {
    CRC32C checksum = new CRC32C();
    checksum.update(result.toByteArray());
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        for (ColumnFamily family : ColumnFamily.values()) {
          try (RowIterator rows = pinned.reader().all(family)) {
            while (rows.next()) {
              checksum.update(rows.key());
              checksum.update(rows.value());
            }
          }
        }
      } finally {
        pinned.release();
      }
    }
    return (int) checksum.getValue();
  }
}
