package bindery.store.row;

import bindery.model.Bytes;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Identifies the rows of the search index for one value of an {@link IndexedField}.
 *
 * <p>A term has two hashes: one of the field and the value's main part, and one of the rest of the
 * value, which is 0 if there is none. So one row serves a search for "pc7" and one for
 * "pc7.example.net", and the second stays fast if a million names begin with "pc7".
 *
 * <p>Different values can have the same term, so a reader must check the rows that it finds.
 *
 * @param hashes that of the main part in the high four bytes
 * @param size how many leading bytes of {@code hashes} a row must have
 */
public record SearchTerm(long hashes, int size) {
  /** Creates the term of a value whose main part is from {@code from} to before {@code to}. */
  static SearchTerm of(int field, Bytes value, int from, int to) {
    byte[] octets = value.toArray();
    CRC32C hash = new CRC32C();
    hash.update(field);
    hash.update(octets, from, to - from);
    long hashes = hash.getValue() << Integer.SIZE;
    if (to - from < octets.length) {
      hash.reset();
      hash.update(octets, 0, from);
      hash.update(octets, to, octets.length - to);
      hashes |= hash.getValue();
    }
    return new SearchTerm(hashes, Long.BYTES);
  }

  static SearchTerm ofMainPart(int field, Bytes part) {
    return new SearchTerm(of(field, part, 0, part.size()).hashes, Integer.BYTES);
  }

  /** Returns false if the term finds several values with one main part. */
  public boolean isWhole() {
    return size == Long.BYTES;
  }

  /** Returns the term's rows within one of the {@link SearchIndexKeys#RANGES}. */
  public KeyRange rowsIn(KeyRange range) {
    byte[] prefix = new RowEncoder(1 + Long.BYTES).bytes(range.from()).u64(hashes).toArray();
    return KeyRange.of(Arrays.copyOf(prefix, 1 + size));
  }
}
