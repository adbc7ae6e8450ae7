package bindery.deploy.testbed.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and damages the newest RocksDB table of a node's index by client. */
public final class ClientIndexTable {
  private static final Pattern COMPACTED = Pattern.compile("\\[client] compacted to.* OK,");

  private ClientIndexTable() {}

  /**
   * Returns true once RocksDB has rewritten the new table. Damage that this compaction meets would
   * stop the node.
   */
  public static boolean isCompacted(Path dataDirectory) throws IOException {
    // A restore may have compacted the table already. RocksDB then renames that log to
    // LOG.old.TIME.
    try (DirectoryStream<Path> logs =
        Files.newDirectoryStream(dataDirectory.resolve("store/rows-0000000001"), "LOG*")) {
      for (Path log : logs) {
        if (COMPACTED.matcher(Files.readString(log)).find()) {
          return true;
        }
      }
    }
    return false;
  }

  public static Path find(Path dataDirectory) throws IOException {
    try (Stream<Path> files = Files.walk(dataDirectory.resolve("store"))) {
      for (Path table :
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .sorted(Comparator.reverseOrder())
              .toList()) {
        // The end of the table property rocksdb.column.family.name, and its value.
        if (Files.readString(table, StandardCharsets.ISO_8859_1).contains("nameclient")) {
          return table;
        }
      }
    }
    throw new AssertionError(dataDirectory + " has no table of the index by client");
  }

  public static void flipBit(Path dataDirectory) throws IOException {
    try (RandomAccessFile table = new RandomAccessFile(find(dataDirectory).toFile(), "rw")) {
      int original = table.read();
      table.seek(0);
      table.write(original ^ 1);
    }
  }
}
