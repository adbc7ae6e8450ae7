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
 */
final class SearchIndexVerifier {
  private final PinnedSnapshot pinned;
  private final RowReader reader;
  private final VerificationErrors errors;
  private final boolean isIndexed;
  private final @Nullable Job job;
  private final IndexLookup indexes;

  /** Verifies a snapshot that the caller holds. */
  SearchIndexVerifier(PinnedSnapshot pinned, VerificationErrors errors, IndexLookup indexes) {
    this.pinned = pinned;
    this.errors = errors;
    this.indexes = indexes;
    reader = pinned.reader();
    isIndexed = reader.rules().indexesSearchKeys();
    job = new PendingJobs(reader).find(Job::hasIndexing).orElse(null);
  }

  /** Reports a binding that lacks one of its rows. */
  void verify(BindingRecord binding) {
    if (isIndexed) {
      verify(ColumnFamily.BINDING, binding.key().toBytes(), SearchIndexKeys.ofBinding(binding));
    }
  }

  /** Reports a history record that lacks one of its rows. */
  void verify(byte[] key, HistoryEntry record) {
    if (isIndexed) {
      verify(ColumnFamily.HISTORY, key, record.searchKeys(key));
    }
  }

  private void verify(ColumnFamily family, byte[] key, List<byte[]> indexKeys) {
    boolean mayLackRows = awaitsJob(family, key);
    boolean isComplete = true;
    for (byte[] index : indexKeys) {
      if (!mayLackRows || reader.get(ColumnFamily.HISTORY, index) != null) {
        isComplete &= indexes.has(ColumnFamily.HISTORY, index);
      }
    }
    if (!isComplete) {
      errors.add(family.label() + " row " + Bytes.wrap(key) + ": missing from the search index");
    }
  }

  /** Reports the rows that nothing needs. An optimistic lookup finds them by its checksum. */
  void reportStrayRows() {
    if (indexes.isExact()) {
      reportStrayRows(SearchIndexKeys.BINDING_ROWS, ColumnFamily.BINDING, this::bindingKeyOf);
      reportStrayRows(SearchIndexKeys.RECORD_ROWS, ColumnFamily.HISTORY, HistoryKeys::recordOf);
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
