package bindery.kea.csv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes a lease file and simulates the steps of Kea's lease file cleanup. */
public final class KeaLeaseFileSimulator {
  public final Path base;

  private KeaLeaseFileSimulator(Path base) {
    this.base = base;
  }

  /** Creates the file with its header. */
  public static KeaLeaseFileSimulator create(Path directory) {
    KeaLeaseFileSimulator files = new KeaLeaseFileSimulator(directory.resolve("kea-leases6.csv"));
    files.createBase();
    return files;
  }

  /** Returns a row that grants an address to the client with the same number. */
  public static String grantRow(int number, long cltt) {
    return String.format(
        "2001:db8:1::%x,00:03:00:01:00:00:00:00:%02x:%02x,7200,%d,1,3600,0,1,128,0,0,,,0,,0,0,0",
        number, number >> 8, number & 0xff, cltt + 7200);
  }

  /** Returns a row that ends that lease. */
  public static String endRow(int number, long cltt) {
    return String.format(
        "2001:db8:1::%x,00:03:00:01:00:00:00:00:%02x:%02x,0,%d,1,0,0,1,128,0,0,,,0,,0,0,0",
        number, number >> 8, number & 0xff, cltt);
  }

  public Path withSuffix(String suffix) {
    return base.resolveSibling(base.getFileName() + suffix);
  }

  /** Appends text, which may be a partial row. */
  void write(String text) {
    try {
      Files.writeString(base, text, StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void append(String... rows) {
    for (String row : rows) {
      write(row + "\n");
    }
  }

  /** Cleanup step 1: renames the file to {@code .1}. */
  void rename() {
    move(base, withSuffix(".1"));
  }

  /** Cleanup step 2: creates a new file. */
  public void createBase() {
    KeaCsvRows.writeText(base, KeaCsvRows.HEADER + "\n");
  }

  /** Runs steps 1 and 2. */
  public void rotate() {
    rename();
    createBase();
  }

  /** Cleanup step 3: merges {@code .1} into {@code .2}, as kea-lfc does. */
  public void merge() {
    try {
      Map<String, String> last = new LinkedHashMap<>();
      for (Path input : new Path[] {withSuffix(".2"), withSuffix(".1")}) {
        if (Files.exists(input)) {
          Files.readAllLines(input, StandardCharsets.ISO_8859_1).stream()
              .skip(1)
              .filter(row -> row.split(",", -1).length == 18) // Kea also skips malformed rows
              .forEach(row -> last.put(row.substring(0, row.indexOf(',')), row));
        }
      }
      last.values().removeIf(row -> row.split(",", -1)[2].equals("0"));
      KeaCsvRows.write(withSuffix(".output"), last.values().toArray(new String[0]));
      move(withSuffix(".output"), withSuffix(".completed"));
      Files.deleteIfExists(withSuffix(".1"));
      Files.deleteIfExists(withSuffix(".2"));
      move(withSuffix(".completed"), withSuffix(".2"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a complete cleanup. */
  public void cleanUp() {
    rotate();
    merge();
  }

  public static void move(Path from, Path to) {
    try {
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
