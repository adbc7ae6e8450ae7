package bindery.store.tool;

import bindery.model.Bytes;
import bindery.store.StoreView;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRow;
import bindery.store.row.Tombstone;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Summarizes the store at one revision as row counts and a content hash, for comparing replicas.
 * The hash covers decoded bindings, tombstones, links, sources, history, resync marks, level,
 * settings and jobs, so it is independent of row formats. It does not cover indexes, which {@link
 * StoreVerifier} checks.
 *
 * @param leases the leases in all bindings, excluding tombstones
 * @param hash 32 bytes
 */
public record StoreDigest(
    long revision, long bindings, long leases, long links, long sources, Bytes hash) {
  // Takes a few milliseconds.
  private static final int ROWS_PER_CANCEL_CHECK = 1 << 12;

  /**
   * Scans the whole store in constant memory. The view may be closed meanwhile; its snapshot is
   * held until this returns.
   *
   * @param isCancelled polled every few thousand rows
   * @throws CancellationException if it was cancelled
   * @throws StoreException if RocksDB fails or a row is corrupt
   * @throws IllegalStateException if the view is already closed
   */
  public static StoreDigest read(StoreView view, BooleanSupplier isCancelled) {
    PinnedSnapshot pinned = view.pin();
    try {
      return new DigestScan(pinned, isCancelled).run(view.revision());
    } finally {
      pinned.release();
    }
  }

  private static final class DigestScan {
    private final PinnedSnapshot pinned;
    private final BooleanSupplier isCancelled;
    private final ContentHasher hash = new ContentHasher();
    private long rowsRead;

    DigestScan(PinnedSnapshot pinned, BooleanSupplier isCancelled) {
      this.pinned = pinned;
      this.isCancelled = isCancelled;
    }

    StoreDigest run(long revision) {
      long bindings = 0;
      long leases = 0;
      try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.BINDING)) {
        while (next(scan)) {
          BindingRecord binding =
              BindingCodec.decode(BindingKey.parse(scan.copyKey(), 0), scan.copyValue());
          hash.add(binding);
          bindings++;
          leases += binding.leases().size();
        }
      }
      try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.LEASE)) {
        while (next(scan)) {
          byte[] row = scan.copyValue();
          Tombstone tombstone = LeaseRow.hasBinding(row) ? null : LeaseRow.decode(row).tombstone();
          if (tombstone != null) {
            byte[] key = scan.copyKey();
            hash.add(Keys.space(key), Keys.parseLease(key), tombstone);
          }
        }
      }
      long links = 0;
      try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.LINK)) {
        for (; next(scan); links++) {
          hash.add(MetaRowCodec.parseLink(scan.copyValue()));
        }
      }
      long sources = 0;
      try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.SOURCE)) {
        for (; next(scan); sources++) {
          hash.add(MetaRowCodec.parseSource(scan.copyValue()));
        }
      }
      try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.HISTORY, HistoryKeys.RECORDS)) {
        while (next(scan)) {
          hash.addHistory(scan.copyKey(), scan.copyValue());
        }
      }
      hash.addCluster(pinned.reader());
      return new StoreDigest(revision, bindings, leases, links, sources, hash.finish());
    }

    private boolean next(RangeScan scan) {
      if (rowsRead++ % ROWS_PER_CANCEL_CHECK == 0 && isCancelled.getAsBoolean()) {
        throw new CancellationException("hashing of the store was cancelled");
      }
      return scan.next();
    }
  }
}
