package bindery.store;

import bindery.file.Sha256;
import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import java.security.MessageDigest;
import java.util.List;

/**
 * SHA-256 over what rows say, not over how they say it: rows of two formats with the same content
 * hash alike. Bindings in key order, then tombstones in key order, links by id, sources by name,
 * history by time, and the cluster-wide state. When a binding is armed for the purge is no content,
 * nor is the instant that the log has reached.
 */
final class ContentHash {
  private static final int BINDING = 'B';
  private static final int LINK = 'L';
  private static final int SOURCE = 'S';
  private static final int TOMBSTONE = 'T';
  private static final int HISTORY = 'H';
  private static final int CLUSTER = 'C';

  private final MessageDigest digest;
  private final RowEncoder out = new RowEncoder(1 << 10);

  /** Of nothing so far. */
  ContentHash() {

    digest = Sha256.newDigest();
  }

  /** Takes the next binding in. */
  void add(BindingRecord binding) {
    out.u8(BINDING).u32(binding.link()).counted(binding.client().octets()).u16(binding.space());
    out.u64(binding.cltt()).u64(binding.lastChange());
    out.counted(binding.relayData()).counted(binding.options());
    out.counted(binding.hardwareAddress());
    out.varint(binding.relayIds().size());
    for (Duid relay : binding.relayIds()) {
      out.counted(relay.octets());
    }
    out.varint(binding.remoteIds().size());
    for (RemoteId remote : binding.remoteIds()) {
      out.counted(remote.octets());
    }
    out.varint(binding.leases().size());
    for (LeaseRecord lease : binding.leases().values()) {
      lease.tell(out);
    }
    take();
  }

  /** Takes the next tombstone in. */
  void add(int space, LeaseKey lease, Tombstone tombstone) {
    out.u8(TOMBSTONE).u16(space).u8(lease.kind().code()).u8(lease.prefix().length());
    out.address(lease.prefix().address());
    Duid client = tombstone.client();
    out.counted(client == null ? Bytes.EMPTY : client.octets());
    out.u64(tombstone.cltt()).u32(tombstone.feeder()).u64(tombstone.sequence());
    out.u64(tombstone.end());
    FormerBinding former = tombstone.former();
    if (former != null) {
      out.u32(former.link());
      former.relayIds().forEach(relay -> out.counted(relay.octets()));
      former.remoteIds().forEach(remote -> out.counted(remote.octets()));
    }
    take();
  }

  /** Takes the next link in. */
  void add(Link link) {
    out.u8(LINK).counted(link.toByteArray());
    take();
  }

  /** Takes the next source in. */
  void add(Source source) {
    out.u8(SOURCE).counted(source.toByteArray());
    take();
  }

  /** Adds the next history record. */
  void addHistory(byte[] key, byte[] row) {
    out.u8(HISTORY).bytes(key).counted(row);
    take();
  }

  /**
   * Takes in what the whole cluster goes by: its level, its settings, the jobs not done, and the
   * entries that were passed over.
   */
  void addCluster(RowReader rows) {
    out.u8(CLUSTER).u64(MetaRow.readNumber(rows, MetaKey.LEVEL));
    out.counted(StoreSettings.read(rows).toByteArray());
    List<Job> jobs = new JobRows(rows).all();
    out.varint(jobs.size());
    for (Job job : jobs) {
      out.counted(job.toByteArray());
    }
    // Absent rows add no bytes, so that programs of earlier levels compute the same hash.
    for (MetaKey key : List.of(MetaKey.SKIPPED, MetaKey.HISTORY_FROM, MetaKey.HISTORY_GAPS)) {
      MetaRow.readNumbers(rows, key).forEach(out::u64);
    }
    take();
  }

  private void take() {
    digest.update(out.array(), 0, out.size());
    out.clear();
  }

  /** The 32 octets; nothing may be added after. */
  Bytes finish() {
    return Bytes.wrap(digest.digest());
  }
}
