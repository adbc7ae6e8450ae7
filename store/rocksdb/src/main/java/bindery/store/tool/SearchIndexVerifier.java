package bindery.store.tool;

import bindery.log.v1.Job;
import bindery.model.Bytes;
import bindery.store.history.HistoryEntry;
import bindery.store.model.StoreException;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.SearchIndexKeys;
import bindery.store.source.PendingJobs;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the search index has exactly the rows that the bindings and history records need.
 * While the job that fills it is running, the rows ahead of its cursor may be missing.
 *
 * <p>It looks up rows only if their {@link KeyChecksum} is wrong.
 */
final class SearchIndexVerifier {
  private final PinnedSnapshot pinned;
  private final RowReader reader;
  private final VerificationErrors errors;
  private final boolean isIndexed;
  private final @Nullable Job job;
  private final KeyChecksum checksum =
      new KeyChecksum(ColumnFamily.HISTORY, SearchIndexKeys.RANGES);

  /** Verifies a snapshot that the caller holds. */
  SearchIndexVerifier(PinnedSnapshot pinned, VerificationErrors errors) {
    this.pinned = pinned;
    this.errors = errors;
    reader = pinned.reader();
    isIndexed = reader.rules().indexesSearchKeys();
    job = new PendingJobs(reader).find(Job::hasIndexing).orElse(null);
  }

  /** Takes a binding. Call it for each before {@link #verify}. */
  void expect(BindingRecord binding) {
    if (isIndexed) {
      expect(SearchIndexKeys.ofBinding(binding));
    }
  }

  /** Takes a history record. Call it for each before {@link #verify}. */
  void expect(byte[] key, HistoryEntry record) {
    if (isIndexed) {
      expect(record.searchKeys(key));
    }
  }

  private void expect(List<byte[]> keys) {
    keys.forEach(checksum::expect);
  }

  void verify() {
    if (checksum.matches(pinned)) {
      return;
    }
    reportStrayRows(SearchIndexKeys.BINDING_ROWS, ColumnFamily.BINDING, this::bindingKeyOf);
    reportStrayRows(SearchIndexKeys.RECORD_ROWS, ColumnFamily.HISTORY, HistoryKeys::recordOf);
    if (isIndexed) {
      reportMissingRows(ColumnFamily.BINDING, KeyRange.ALL);
      reportMissingRows(ColumnFamily.HISTORY, HistoryKeys.RECORDS);
    }
  }

  private byte[] bindingKeyOf(byte[] indexKey) {
    return SearchIndexKeys.binding(indexKey).toBytes();
  }

  private void reportStrayRows(KeyRange range, ColumnFamily family, UnaryOperator<byte[]> target) {
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.HISTORY, range)) {
      while (scan.next()) {
        byte[] key = scan.copyKey();
        try {
          byte[] targetKey = target.apply(key);
          byte[] row = isIndexed ? reader.get(family, targetKey) : null;
          if (row == null
              || keysOf(family, targetKey, row).stream().noneMatch(it -> Arrays.equals(it, key))) {
            addStray(key, "no " + family.label() + " row has this value");
          }
        } catch (StoreException e) {
          addStray(key, String.valueOf(e.getMessage()));
        }
      }
    }
  }

  private void addStray(byte[] key, String fault) {
    errors.add("search index row " + Bytes.wrap(key) + ": " + fault);
  }

  private void reportMissingRows(ColumnFamily family, KeyRange range) {
    try (RangeScan scan = RangeScan.scanAll(pinned, family, range)) {
      while (scan.next() && !awaitsJob(family, scan.copyKey())) {
        byte[] key = scan.copyKey();
        if (isMissingRow(family, key, scan.copyValue())) {
          errors.add(
              family.label() + " row " + Bytes.wrap(key) + ": missing from the search index");
        }
      }
    }
  }

  private boolean isMissingRow(ColumnFamily family, byte[] key, byte[] row) {
    List<byte[]> keys;
    try {
      keys = keysOf(family, key, row);
    } catch (StoreException e) {
      return false; // the first pass has reported the unreadable row
    }
    return keys.stream().anyMatch(index -> reader.get(ColumnFamily.HISTORY, index) == null);
  }

  private boolean awaitsJob(ColumnFamily family, byte[] key) {
    if (job == null) {
      return false;
    }
    boolean isRecord = family == ColumnFamily.HISTORY;
    return isRecord == job.getIndexing().getIsInHistory()
        ? Arrays.compareUnsigned(key, job.getCursor().toByteArray()) >= 0
        : isRecord;
  }

  private static List<byte[]> keysOf(ColumnFamily family, byte[] key, byte[] row) {
    return family == ColumnFamily.BINDING
        ? SearchIndexKeys.ofBinding(BindingCodec.decode(BindingKey.parse(key, 0), row))
        : HistoryEntry.decode(row).searchKeys(key);
  }
}
