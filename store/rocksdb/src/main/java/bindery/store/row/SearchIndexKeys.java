package bindery.store.row;

import bindery.log.v1.EndedPeriods;
import bindery.model.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Builds the keys of the search index, which finds bindings and history records by the values of an
 * {@link IndexedField}. {@link Schema} has their grammar.
 *
 * <p>The index is in the {@code history} column family, because a new family would prevent a
 * rollback, and because no update reads this one.
 */
public final class SearchIndexKeys {
  /** The rows that point to a binding. */
  public static final KeyRange BINDING_ROWS = KeyRange.of(new byte[] {4});

  /** The rows that point to a history record. */
  public static final KeyRange RECORD_ROWS = KeyRange.of(new byte[] {5});

  public static final List<KeyRange> RANGES = List.of(BINDING_ROWS, RECORD_ROWS);

  private static final List<IndexedField> FIELDS = List.of(IndexedField.values());
  private static final int TARGET_OFFSET = 1 + Long.BYTES;

  // A relay option has a header of four octets. The DUID and the server give three more values.
  private static final int OPTION_SIZE_MIN = 5;
  private static final int OTHER_VALUES_MAX = 3;

  private SearchIndexKeys() {}

  /** Returns the keys of a binding's rows, distinct and ascending. */
  public static List<byte[]> ofBinding(BindingKey key, ClientIdentifiers client) {
    return keys(BINDING_ROWS, field -> field.valuesOfBinding(client), key.toBytes());
  }

  public static List<byte[]> ofBinding(BindingRecord binding) {
    return ofBinding(binding.key(), ClientIdentifiers.of(binding));
  }

  /** Returns the keys for a record of ended periods, distinct and ascending. */
  public static List<byte[]> ofRecord(byte[] recordKey, ClientIdentifiers client) {
    return keys(RECORD_ROWS, field -> field.valuesOfRecord(client), withoutType(recordKey));
  }

  /** Returns the key for the record of a late update. */
  public static byte[] ofLateUpdate(byte[] recordKey, Bytes client) {
    return key(RECORD_ROWS, IndexedField.LATE_CLIENT.term(client), withoutType(recordKey));
  }

  private static byte[] withoutType(byte[] recordKey) {
    return Arrays.copyOfRange(recordKey, 1, recordKey.length);
  }

  private static List<byte[]> keys(
      KeyRange range, Function<IndexedField, List<Bytes>> values, byte[] target) {
    // A value can repeat, as a MAC address does, and different values can have the same term.
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    for (IndexedField field : FIELDS) {
      List<Bytes> ofField = values.apply(field);
      for (int i = 0; i < ofField.size(); i++) {
        keys.add(key(range, field.term(ofField.get(i)), target));
      }
    }
    return new ArrayList<>(keys);
  }

  private static byte[] key(KeyRange range, SearchTerm term, byte[] target) {
    byte[] key = new byte[TARGET_OFFSET + target.length];
    key[0] = range.from()[0];
    BigEndian.putLong(key, 1, term.hashes());
    System.arraycopy(target, 0, key, TARGET_OFFSET, target.length);
    return key;
  }

  /** Returns an upper bound for the size of a binding's keys, without parsing its relay data. */
  public static long bytesMax(BindingRecord binding) {
    int values = binding.remoteIds().size() + binding.leases().size();
    return bytesMax(binding.relayData().size(), values, binding.key().encodedSize());
  }

  /** Returns an upper bound for the size of a history record's keys. */
  public static long bytesMax(EndedPeriods record) {
    int values = record.getRemoteIdsCount() + record.getPeriodsCount();
    return bytesMax(record.getRelayData().size(), values, HistoryKeys.SUFFIX_SIZE);
  }

  private static long bytesMax(int relayDataSize, int values, int targetSize) {
    long rows = (long) relayDataSize / OPTION_SIZE_MIN + values + OTHER_VALUES_MAX;
    return rows * (TARGET_OFFSET + targetSize);
  }

  /** Returns the binding that a key of {@link #BINDING_ROWS} points to. */
  public static BindingKey binding(byte[] key) {
    return BindingKey.parse(key, TARGET_OFFSET);
  }
}
