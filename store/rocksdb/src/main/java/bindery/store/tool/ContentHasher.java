package bindery.store.tool;

import bindery.base.Sha256;
import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.apply.lease.LinkOutliers;
import bindery.store.apply.lease.RelayLinks;
import bindery.store.history.SourceLinks;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.FormerBinding;
import bindery.store.row.LeaseRecord;
import bindery.store.row.MarkPage;
import bindery.store.row.MetaKey;
import bindery.store.row.RowEncoder;
import bindery.store.row.Tombstone;
import bindery.store.source.LeaseCounts;
import bindery.store.source.PendingJobs;
import bindery.store.source.SourceGapRows;
import bindery.store.source.SourceRecord;
import java.security.MessageDigest;
import java.util.List;

/**
 * Computes a SHA-256 hash of the store's decoded content, so that the hash does not depend on row
 * formats.
 *
 * <p>Callers add bindings in key order, tombstones in key order, links by id, sources by name,
 * history by time, and then the cluster-wide state. A binding's scheduled expiry, the cluster time
 * and what its steps record are not included, because they change while the content does not.
 */
final class ContentHasher {
  private static final int BINDING = 'B';
  private static final int LINK = 'L';
  private static final int SOURCE = 'S';
  private static final int TOMBSTONE = 'T';
  private static final int HISTORY = 'H';
  private static final int MARKS = 'M';
  private static final int CLUSTER = 'C';

  private final MessageDigest digest;
  private final RowEncoder out = new RowEncoder(1 << 10);

  ContentHasher() {

    digest = Sha256.newDigest();
  }

  void add(BindingRecord binding) {
    out.u8(BINDING)
        .u32(binding.link())
        .lengthPrefixed(binding.client().octets())
        .u16(binding.space());
    out.u64(binding.cltt()).u64(binding.lastChange());
    out.lengthPrefixed(binding.relayData()).lengthPrefixed(binding.options());
    out.lengthPrefixed(binding.hardwareAddress());
    out.ids(binding.relayIds(), binding.remoteIds());
    out.varint(binding.leases().size());
    for (LeaseRecord lease : binding.leases().values()) {
      lease.writeForHash(out);
    }
    if (!binding.key().isPrimary() || binding.isDirect()) {
      out.u64(binding.key().part()).u8(binding.isDirect() ? 1 : 0);
    }
    updateDigest();
  }

  void add(int space, LeaseKey lease, Tombstone tombstone) {
    out.u8(TOMBSTONE).u16(space).u8(lease.kind().code()).u8(lease.prefix().length());
    out.address(lease.prefix().address());
    Duid client = tombstone.client();
    out.lengthPrefixed(client == null ? Bytes.EMPTY : client.octets());
    out.u64(tombstone.cltt()).u32(tombstone.feeder()).u64(tombstone.sequence());
    out.u64(tombstone.end());
    if (tombstone.isSuperseded()) {
      out.u64(tombstone.supersededUntil());
    }
    FormerBinding former = tombstone.former();
    if (former != null) {
      out.u32(former.link());
      former.relayIds().forEach(relay -> out.lengthPrefixed(relay.octets()));
      former.remoteIds().forEach(remote -> out.lengthPrefixed(remote.octets()));
      out.bytes(former.relayData().toArray());
    }
    updateDigest();
  }

  void add(Link link) {
    out.u8(LINK).lengthPrefixed(link.toByteArray());
    updateDigest();
  }

  void add(Source source) {
    out.u8(SOURCE).lengthPrefixed(SourceRecord.contentForHash(source).toByteArray());
    updateDigest();
  }

  void addHistory(byte[] key, byte[] row) {
    out.u8(HISTORY).bytes(key).lengthPrefixed(row);
    updateDigest();
  }

  void addCluster(RowReader reader) {
    out.u8(CLUSTER).u64(MetaRowCodec.readNumber(reader, MetaKey.LEVEL));
    out.lengthPrefixed(StoreSettings.read(reader).toByteArray());
    List<Job> jobs = new PendingJobs(reader).all();
    out.varint(jobs.size());
    for (Job job : jobs) {
      out.lengthPrefixed(job.toByteArray());
    }
    // Absent rows add no bytes, so a new kind of row leaves the hash of older stores unchanged.
    for (MetaKey key :
        List.of(
            MetaKey.SKIPPED, MetaKey.HISTORY_FROM, MetaKey.HISTORY_GAPS, MetaKey.TIMELINE_FROM)) {
      MetaRowCodec.readNumbers(reader, key).forEach(out::u64);
    }
    for (MetaKey key : List.of(MetaKey.SOURCE_GAPS, MetaKey.DATA_LOST)) {
      byte[] row = reader.get(key);
      if (row != null) {
        out.bytes(row);
      }
    }
    updateDigest();
    for (byte[] prefix :
        List.of(
            MarkPage.keyPrefix(),
            new byte[] {SourceLinks.KEY_TYPE},
            new byte[] {LeaseCounts.KEY_TYPE},
            new byte[] {LinkOutliers.KEY_TYPE},
            new byte[] {SourceGapRows.KEY_TYPE},
            new byte[] {RelayLinks.KEY_TYPE})) {
      try (RowIterator rows = reader.prefix(ColumnFamily.META, prefix)) {
        while (rows.next()) {
          out.u8(MARKS).bytes(rows.key()).lengthPrefixed(rows.value());
          updateDigest();
        }
      }
    }
  }

  private void updateDigest() {
    digest.update(out.array(), 0, out.size());
    out.clear();
  }

  /** Returns the 32-byte hash. Nothing may be added afterwards. */
  Bytes finish() {
    return Bytes.wrap(digest.digest());
  }
}
