package bindery.store.apply.lease;

import bindery.base.Sha256;
import bindery.store.row.LeaseRecord;
import bindery.store.row.RowEncoder;
import bindery.store.row.Tombstone;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the version of what is stored for an address or prefix. It is a hash of the items that
 * wrote the rows, so it needs no stored field, and a resync that changes nothing keeps it. Versions
 * appear in log entries, so the computation is part of the replicated rules.
 */
final class LeaseVersion {
  private LeaseVersion() {}

  /** Returns the version of these leases and this tombstone, which is never 0. */
  static long of(List<LeaseRecord> leases, @Nullable Tombstone tombstone) {
    // Each epoch reuses the sequence numbers, so the times are included.
    RowEncoder out = new RowEncoder(64).varint(leases.size());
    for (LeaseRecord lease : leases) {
      out.u32(lease.feeder()).u64(lease.sequence()).u64(lease.cltt()).u64(lease.validEnd());
    }
    if (tombstone != null) {
      out.u32(tombstone.feeder())
          .u64(tombstone.sequence())
          .u64(tombstone.cltt())
          .u64(tombstone.end());
    }
    return ByteBuffer.wrap(Sha256.newDigest().digest(out.toArray())).getLong() | 1;
  }
}
