package bindery.feeder;

import bindery.util.Plural;

/**
 * Marks the position just after a row of a lease file, with a checksum to verify that row when
 * resuming.
 *
 * @param offset in bytes
 * @param line the row's line number; the header is line 1
 * @param rowBytes the row's length, including its line feed
 * @param rowCrc the CRC-32 of those bytes
 */
public record FilePosition(FileIdentity file, long offset, long line, long rowBytes, int rowCrc) {
  public FilePosition {
    if (rowBytes < 1 || offset <= rowBytes || line < 2) {
      throw new IllegalArgumentException(
          String.format(
              "invalid position: a row of %s that ends at offset %s on line %s (expected"
                  + " a row after the header)",
              Plural.of(rowBytes, "byte"), offset, line));
    }
  }

  @Override
  public String toString() {
    return "line " + line + ", offset " + offset;
  }
}
