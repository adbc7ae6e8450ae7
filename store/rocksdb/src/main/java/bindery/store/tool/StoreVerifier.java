package bindery.store.tool;

import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.history.HistoryCoverage;
import bindery.store.model.StoreException;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.MetaKey;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Checks that the store's bindings and indexes are consistent: every index row has its binding,
 * every binding has its index rows, and keys and client data match the decoded content.
 *
 * <p>The first pass decodes each binding and looks up its index rows. These are all distinct, so an
 * index with no more rows than were found has no orphans. Only an index with more is checked row by
 * row.
 *
 * <p>Most of those lookups are replaced by a {@link KeyChecksum}. If one is wrong, the verification
 * runs again with real lookups, to name the rows.
 */
public final class StoreVerifier {
  public static final int ERRORS_MAX = 100;

  private final RowReader reader;
  private final PinnedSnapshot pinned;
  private final IndexLookup indexes;
  private final long latestPurge;
  private final VerificationErrors errors = new VerificationErrors();
  private final ContentHasher hasher = new ContentHasher();
  private final SearchIndexVerifier searchIndex;
  private long bindings;
  private long leases;
  private long relayRows;
  private long remoteRows;
  private long clientRows;
  private long ownedRows;
  private long scheduledRows;

  private StoreVerifier(PinnedSnapshot pinned, long now, IndexLookup indexes) {
    this.indexes = indexes;
    this.pinned = pinned;
    // If the history has a gap, cluster time may have been set back, so a purge may have run at a
    // time later than now.
    latestPurge = HistoryCoverage.lastGapEnd(pinned.reader()) == 0 ? now : Long.MAX_VALUE;
    reader = pinned.reader();
    searchIndex = new SearchIndexVerifier(pinned, errors, indexes);
  }

  /**
   * Holds the result of a verification.
   *
   * @param errors at most {@link #ERRORS_MAX} messages; empty if the store is consistent
   * @param contentHash the same 32 bytes as in {@link StoreDigest}
   */
  public record Report(
      long revision, long bindings, long leases, List<String> errors, Bytes contentHash) {
    public Report {
      errors = List.copyOf(errors);
    }
  }

  /**
   * Scans the whole store in constant memory. A corrupt row is an error in the report.
   *
   * @throws StoreException if RocksDB fails
   */
  public static Report verify(StoreView view) {
    PinnedSnapshot pinned = view.pin();
    try {
      long now = view.clusterTime().second();
      IndexLookup optimistic = IndexLookup.optimistic(pinned);
      Report report = new StoreVerifier(pinned, now, optimistic).run(view.revision());
      return optimistic.wasRight()
          ? report
          : new StoreVerifier(pinned, now, IndexLookup.exact(pinned)).run(view.revision());
    } finally {
      pinned.release();
    }
  }

  private Report run(long revision) {
    verifyBindings();
    new IndexVerifier(pinned, errors, hasher, indexes)
        .verify(relayRows, remoteRows, clientRows, ownedRows, scheduledRows);
    verifyLinks();
    verifySources();
    HistoryVerifier.verify(pinned, errors, hasher, indexes, searchIndex);
    searchIndex.reportStrayRows();
    hasher.addCluster(reader);
    return new Report(revision, bindings, leases, errors.messages(), hasher.finish());
  }

  /** Opens and verifies a store, or throws {@link StoreException} if it is open or unreadable. */
  public static Report verifyClosed(Path directory, StoreOptions options) {
    try (BindingStore store = BindingStore.open(directory, options);
        StoreView view = store.view()) {
      return verify(view);
    }
  }

  private void verifyBindings() {
    boolean relaysCarried = false;
    boolean remotesCarried = false;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.BINDING)) {
      while (scan.next()) {
        bindings++;
        byte[] key = scan.copyKey();
        byte[] row = scan.copyValue();
        try {
          BindingRecord binding = BindingCodec.decode(BindingKey.parse(key, 0), row);
          leases += binding.leases().size();
          hasher.add(binding);
          verify(binding, row);
          relaysCarried |= !binding.relayIds().isEmpty();
          remotesCarried |= !binding.remoteIds().isEmpty();
        } catch (StoreException e) {
          errors.add("binding row " + Bytes.wrap(key) + ": " + e.getMessage());
        }
      }
    }
    if (relaysCarried && reader.get(MetaKey.CARRIED_RELAY_ID) == null) {
      errors.add(
          "a binding has a relay-ID, but the store's metadata records that no binding has one");
    }
    if (remotesCarried && reader.get(MetaKey.CARRIED_REMOTE_ID) == null) {
      errors.add(
          "a binding has a remote-ID, but the store's metadata records that no binding has one");
    }
  }

  private void verify(BindingRecord binding, byte[] row) {
    BindingKey key = binding.key();
    if (!Arrays.equals(BindingCodec.encode(binding, row[0]), row)) {
      errors.add(key + ": the stored row differs from the encoding of its content");
    }
    if (indexes.has(ColumnFamily.CLIENT, Keys.client(binding.space(), key))) {
      clientRows++;
    } else {
      errors.add(key + ": missing from the client index");
    }
    verifyRelays(binding, row[0]);
    for (RemoteId remote : binding.remoteIds()) {
      if (indexes.has(ColumnFamily.REMOTE, Keys.remote(binding.space(), remote, key))) {
        remoteRows++;
      } else {
        errors.add(key + ": missing from the remote-ID index for " + remote);
      }
    }
    for (LeaseRecord lease : binding.leases().values()) {
      verifyLease(binding, lease);
    }
    verifyScheduledExpiry(binding);
    searchIndex.verify(binding);
  }

  private void verifyRelays(BindingRecord binding, int format) {
    for (Duid relay : binding.relayIds()) {
      byte[] copy =
          reader.get(ColumnFamily.RELAY, Keys.relay(binding.space(), relay, binding.key()));
      if (copy == null) {
        errors.add(binding.key() + ": missing from the relay-ID index for " + relay);
        continue;
      }
      relayRows++;
      if (!Arrays.equals(BindingCodec.encodeClientData(binding, format), copy)) {
        errors.add(
            binding.key()
                + ": the copy in the relay-ID index for "
                + relay
                + " differs from the binding");
      }
    }
  }

  private void verifyLease(BindingRecord binding, LeaseRecord stored) {
    LeaseKey lease = stored.key();
    byte[] row = reader.get(ColumnFamily.LEASE, Keys.lease(binding.space(), lease));
    if (row == null) {
      errors.add(binding.key() + ": missing from the lease index for " + lease);
      return;
    }
    LeaseRow decoded = LeaseRow.decode(row);
    if (decoded.source() != 0 && decoded.source() != stored.onlySource()) {
      errors.add(binding.key() + ": holds " + lease + ", but the lease index names another source");
    }
    BindingKey bindingKey = decoded.binding();
    if (bindingKey == null) {
      errors.add(binding.key() + ": holds " + lease + ", but the lease index records it as ended");
    } else if (!bindingKey.equals(binding.key())) {
      errors.add(
          binding.key() + ": holds " + lease + ", but the lease index assigns it to " + bindingKey);
    } else {
      ownedRows++;
    }
  }

  /** Returns true if the purge would check the binding only after a lease has expired, or never. */
  static boolean isScheduledTooLate(BindingRecord binding, long now) {
    long earliest = binding.earliestEnd();
    boolean isScheduled = binding.scheduledExpiry() != BindingRecord.NOT_SCHEDULED;
    // The purge may have kept an expired lease for a silent source and rescheduled the binding.
    boolean isKept = isScheduled && earliest < now;
    boolean isLate = !isScheduled || binding.scheduledExpiry() > Math.max(0, earliest);
    return earliest != Long.MAX_VALUE && isLate && !isKept;
  }

  private void verifyScheduledExpiry(BindingRecord binding) {
    boolean isScheduled = binding.scheduledExpiry() != BindingRecord.NOT_SCHEDULED;
    if (isScheduledTooLate(binding, latestPurge)) {
      errors.add(
          binding.key()
              + ": a lease expires at time "
              + binding.earliestEnd()
              + (isScheduled
                  ? ", but the expiry check is scheduled later, at " + binding.scheduledExpiry()
                  : ", but no expiry check is scheduled"));
    }
    if (isScheduled) {
      if (indexes.has(ColumnFamily.EXPIRY, Keys.expiry(binding.scheduledExpiry(), binding.key()))) {
        scheduledRows++;
      } else {
        errors.add(
            binding.key() + ": missing from the expiry index at time " + binding.scheduledExpiry());
      }
    }
  }

  private void verifyLinks() {
    try (RowIterator range = reader.all(ColumnFamily.LINK)) {
      while (range.next()) {
        try {
          Link link = MetaRowCodec.parseLink(range.value());
          hasher.add(link);
          if (!Arrays.equals(range.key(), Keys.link(link.getId()))) {
            errors.add(
                "link "
                    + link.getName()
                    + ": the row key does not match the link id "
                    + link.getId());
          }
        } catch (StoreException e) {
          errors.add("link row " + Bytes.wrap(range.key()) + ": " + e.getMessage());
        }
      }
    }
  }

  private void verifySources() {
    try (RowIterator range = reader.all(ColumnFamily.SOURCE)) {
      while (range.next()) {
        try {
          Source source = MetaRowCodec.parseSource(range.value());
          hasher.add(source);
          if (!Arrays.equals(range.key(), Keys.source(source.getName()))) {
            errors.add(
                "source " + source.getName() + ": the row key does not match the source name");
          }
        } catch (StoreException e) {
          errors.add("source row " + Bytes.wrap(range.key()) + ": " + e.getMessage());
        }
      }
    }
  }
}
