package bindery.store.tool;

import bindery.model.Bytes;
import bindery.model.LeaseKey;
import bindery.store.model.StoreException;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRow;
import bindery.store.row.Tombstone;
import org.jspecify.annotations.Nullable;

/**
 * Finds index rows that have no matching binding or tombstone. This is the second pass of {@link
 * StoreVerifier}, which supplies the expected row count of each index.
 */
final class IndexVerifier {
  private final PinnedSnapshot pinned;
  private final RowReader reader;
  private final VerificationErrors errors;
  private final ContentHasher hasher;
  private final IndexLookup indexes;

  /** Verifies a snapshot that the caller holds, and passes every tombstone to the hasher. */
  IndexVerifier(
      PinnedSnapshot pinned, VerificationErrors errors, ContentHasher hasher, IndexLookup indexes) {
    this.indexes = indexes;
    this.pinned = pinned;
    this.reader = pinned.reader();
    this.errors = errors;
    this.hasher = hasher;
  }

  void verify(long relay, long remote, long client, long bound, long scheduled) {
    if (count(ColumnFamily.RELAY) != relay) {
      reportErrors(ColumnFamily.RELAY, this::checkRelayRow);
    }
    if (count(ColumnFamily.REMOTE) != remote) {
      reportErrors(ColumnFamily.REMOTE, this::checkRemoteRow);
    }
    if (count(ColumnFamily.CLIENT) != client) {
      reportErrors(ColumnFamily.CLIENT, this::checkClientRow);
    }
    verifyLeases(bound, scheduled);
  }

  // Tombstones can only be found through their rows in the lease column family.
  private void verifyLeases(long bound, long scheduled) {
    long boundRows = 0;
    long tombstones = 0;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.LEASE)) {
      while (scan.next()) {
        byte[] key = scan.copyKey();
        byte[] row = scan.copyValue();
        try {
          LeaseKey lease = Keys.parseLease(key);
          Tombstone tombstone = LeaseRow.decode(row).tombstone();
          if (tombstone == null) {
            boundRows++;
            continue;
          }
          hasher.add(Keys.space(key), lease, tombstone);
          byte[] expiry = Keys.expiry(tombstone.retainedFrom(), Keys.space(key), lease);
          if (!indexes.has(ColumnFamily.EXPIRY, expiry)) {
            errors.add(
                "tombstone of "
                    + lease
                    + ": missing from the expiry index at time "
                    + tombstone.retainedFrom());
          } else {
            tombstones++;
          }
        } catch (StoreException e) {
          errors.add("lease row " + Bytes.wrap(key) + ": " + e.getMessage());
        }
      }
    }
    if (boundRows != bound) {
      reportErrors(ColumnFamily.LEASE, this::checkLeaseRow);
    }
    if (count(ColumnFamily.EXPIRY) != scheduled + tombstones) {
      reportErrors(ColumnFamily.EXPIRY, this::checkExpiryRow);
    }
  }

  private long count(ColumnFamily family) {
    long count = 0;
    try (RangeScan scan = RangeScan.scanAll(pinned, family)) {
      while (scan.next()) {
        count++;
      }
    }
    return count;
  }

  /** Returns the error in an index row, or null if it is correct. */
  private interface RowCheck {
    @Nullable String findError(byte[] key);
  }

  private void reportErrors(ColumnFamily family, RowCheck check) {
    try (RangeScan scan = RangeScan.scanAll(pinned, family)) {
      while (scan.next()) {
        byte[] key = scan.copyKey();
        String error;
        try {
          error = check.findError(key);
        } catch (StoreException e) {
          error = e.getMessage();
        }
        if (error != null) {
          errors.add(family.label() + " row " + Bytes.wrap(key) + ": " + error);
        }
      }
    }
  }

  private @Nullable BindingRecord readBinding(BindingKey key) {
    byte[] row = reader.get(ColumnFamily.BINDING, key.toBytes());
    return row == null ? null : BindingCodec.decode(key, row);
  }

  private @Nullable String checkRelayRow(byte[] key) {
    Keys.RelayKey parsed = Keys.parseRelay(key);
    BindingRecord binding = readBinding(parsed.binding());
    boolean matches =
        binding != null
            && binding.space() == parsed.space()
            && binding.relayIds().contains(parsed.relay());
    return matches ? null : "no binding of " + parsed.binding() + " has this relay-ID";
  }

  private @Nullable String checkRemoteRow(byte[] key) {
    Keys.RemoteKey parsed = Keys.parseRemote(key);
    BindingRecord binding = readBinding(parsed.binding());
    boolean matches =
        binding != null
            && binding.space() == parsed.space()
            && binding.remoteIds().contains(parsed.remote());
    return matches ? null : "no binding of " + parsed.binding() + " has this remote-ID";
  }

  private @Nullable String checkClientRow(byte[] key) {
    Keys.ClientKey parsed = Keys.parseClient(key);
    BindingRecord binding = readBinding(parsed.binding());
    boolean matches = binding != null && binding.space() == parsed.space();
    return matches ? null : "the binding of " + parsed.binding() + " does not exist";
  }

  private @Nullable String checkLeaseRow(byte[] key) {
    byte[] row = reader.get(ColumnFamily.LEASE, key);
    BindingKey bindingKey = row == null ? null : LeaseRow.decode(row).binding();
    if (bindingKey == null) {
      return null;
    }
    BindingRecord binding = readBinding(bindingKey);
    LeaseKey lease = Keys.parseLease(key);
    boolean matches =
        binding != null
            && binding.space() == Keys.space(key)
            && binding.leases().containsKey(lease);
    return matches
        ? null
        : "lease " + lease + " is missing from the binding of its owner, " + bindingKey;
  }

  private @Nullable String checkExpiryRow(byte[] key) {
    Keys.ExpiryKey parsed = Keys.parseExpiry(key);
    BindingKey binding = parsed.binding();
    LeaseKey lease = parsed.lease();
    if (binding != null) {
      BindingRecord stored = readBinding(binding);
      boolean isScheduled = stored != null && stored.scheduledExpiry() == parsed.time();
      return isScheduled
          ? null
          : "no binding of " + binding + " is scheduled to expire at this time";
    }
    if (lease == null) {
      return "refers to neither a binding nor a tombstone";
    }
    byte[] row = reader.get(ColumnFamily.LEASE, Keys.lease(parsed.space(), lease));
    Tombstone tombstone = row == null ? null : LeaseRow.decode(row).tombstone();
    boolean ended = tombstone != null && tombstone.retainedFrom() == parsed.time();
    return ended ? null : "no tombstone of " + lease + " has this end time";
  }
}
