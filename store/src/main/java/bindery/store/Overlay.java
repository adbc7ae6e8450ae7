package bindery.store;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What one log entry touches, decoded: each row is read at most once and written at most once,
 * however many updates of the entry meet in it. Indexes follow from what a binding was and what it
 * has become.
 *
 * <p>Counts what all of it takes in rows: whoever fills it writes it, and begins another, once it
 * {@link #isFull}.
 */
final class Overlay {
  private static final OwnerRow FREE =
      OwnerRow.ended(new Tombstone(null, Long.MIN_VALUE, 0, 0, Long.MIN_VALUE));
  private static final byte[] ABSENT = new byte[0];

  private final RowReader rows;
  private final EntryLimits limits;
  private final RowEncoder encoded = new RowEncoder(1_024);
  private final Map<BindingKey, Entry> bindings = new LinkedHashMap<>();
  // The lease rows as read, FREE for none, and as they are to be; a row not read and not set is as
  // its binding says.
  private final Map<LeaseKey, OwnerRow> leasesRead = new HashMap<>();
  private final Map<LeaseKey, OwnerRow> leasesSet = new TreeMap<>();
  private final Map<BindingKey, byte[]> bindingsAhead = new HashMap<>();
  private final ChangeNotes changes;
  private final HistoryWriter history;
  private long bytes;

  /** A binding as it was and as it is. */
  private static final class Entry {
    final BindingRecord record;
    final boolean wasHeld;
    final Set<Duid> relaysBefore;
    final Set<RemoteId> remotesBefore;
    final long armedBefore;
    final long clttBefore;
    final Bytes hardwareBefore;
    @Nullable List<HeldLease> heldBefore; // null while nobody follows
    Set<Duid> relaysNow; // once it is written
    Set<RemoteId> remotesNow;
    boolean isChanged;
    long armedLeast;
    long bytes;

    Entry(BindingRecord record, boolean wasHeld, boolean isFollowed) {
      this.record = record;
      this.wasHeld = wasHeld;
      relaysBefore = Set.copyOf(record.relayIds());
      remotesBefore = Set.copyOf(record.remoteIds());
      armedBefore = record.armed();
      clttBefore = record.cltt();
      hardwareBefore = record.hardwareAddress();
      heldBefore = isFollowed ? BindingState.held(record.leases().values()) : null;
      relaysNow = relaysBefore;
      remotesNow = remotesBefore;
    }
  }

  Overlay(RowReader rows, EntryLimits limits, HistoryWriter history) {
    this.history = history;
    this.rows = rows;
    this.limits = limits;
    changes = rows.generation().changes();
  }

  /** The most octets of all rows of the bindings in it. */
  long bytes() {
    return bytes;
  }

  /** Whether it holds as much as may be written at once. */
  boolean isFull() {
    return bytes + history.bytes() >= limits.partBytes();
  }

  /** Returns the writer for the history of these changes. */
  HistoryWriter history() {
    return history;
  }

  /** Whether a binding may get a lease of another, and that one's own. */
  boolean hasRoom(BindingRecord to, BindingRecord from, LeaseRecord lease) {
    if (bytes - limits.partBytes() > limits.exchangeBytes()) {
      return false; // one binding whose leases go to many links
    }
    long own = Math.max(to.ownBytes(), from.ownBytes());
    int relayIds = Math.max(to.relayIds().size(), from.relayIds().size());
    return BindingRecord.rowBytes(own + to.leaseBytes() + lease.bytes(), relayIds)
        <= limits.bindingBytes();
  }

  private void weigh(Entry entry) {
    long now = entry.record.rowBytes();
    bytes += now - entry.bytes;
    entry.bytes = now;
  }

  /** The binding, an empty one if there is none. To be changed in place, then {@link #changed}. */
  BindingRecord binding(BindingKey key) {
    Entry held = bindings.get(key);
    if (held == null) {
      byte[] row = read(key);
      BindingRecord record = row == null ? new BindingRecord(key) : BindingCodec.decode(key, row);
      held = new Entry(record, row != null, changes.isWanted());
      bindings.put(key, held);
      weigh(held);
    }
    return held.record;
  }

  private byte @Nullable [] read(BindingKey key) {
    byte[] ahead = bindingsAhead.remove(key);
    if (ahead == null) {
      return rows.get(Family.BINDING, key.octets());
    }
    return ahead.length == 0 ? null : ahead;
  }

  /**
   * Reads at once what exchanges will look up: the binding that each leads to, and the lease rows
   * of one that is not there.
   */
  void readAhead(Map<BindingKey, ToldExchange> likely) {
    bindingsAhead.clear(); // of exchanges that were rejected before they looked
    List<Map.Entry<BindingKey, ToldExchange>> unread =
        likely.entrySet().stream().filter(each -> !bindings.containsKey(each.getKey())).toList();
    List<byte @Nullable []> found =
        rows.getAll(Family.BINDING, unread.stream().map(each -> each.getKey().octets()).toList());
    List<LeaseKey> leases = new ArrayList<>();
    for (int i = 0; i < unread.size(); i++) {
      byte[] row = found.get(i);
      bindingsAhead.put(unread.get(i).getKey(), row == null ? ABSENT : row);
      if (row == null) {
        unread.get(i).getValue().leases().stream()
            .map(ToldExchange.ToldLease::key)
            .filter(lease -> !leasesRead.containsKey(lease))
            .forEach(leases::add);
      }
    }
    List<byte @Nullable []> owners =
        rows.getAll(
            Family.LEASE,
            leases.stream().map(lease -> Keys.lease(Keys.GLOBAL_SPACE, lease)).toList());
    for (int i = 0; i < leases.size(); i++) {
      leasesRead.put(leases.get(i), ownerOf(owners.get(i)));
    }
  }

  private static OwnerRow ownerOf(byte @Nullable [] row) {
    return row == null ? FREE : OwnerRow.decode(row);
  }

  /** Takes a binding that was read already, so that it is not read again. */
  BindingRecord take(BindingRecord read) {
    Entry held = bindings.get(read.key());
    if (held == null) {
      held = new Entry(read, true, changes.isWanted());
      bindings.put(read.key(), held);
      weigh(held);
    }
    return held.record;
  }

  /** Notes that the binding has to be written. */
  void changed(BindingRecord binding) {
    Entry entry = bindings.get(binding.key());
    if (entry == null) {
      throw new IllegalStateException("not of this overlay: " + binding);
    }
    entry.isChanged = true;
    weigh(entry);
  }

  /** Who holds the lease, or its tombstone; null if neither is known. */
  @Nullable OwnerRow lease(LeaseKey key) {
    OwnerRow set = leasesSet.get(key);
    if (set != null) {
      return set.equals(FREE) ? null : set;
    }
    OwnerRow read = readLease(key);
    return read.equals(FREE) ? null : read;
  }

  private OwnerRow readLease(LeaseKey key) {
    return leasesRead.computeIfAbsent(
        key, lease -> ownerOf(rows.get(Family.LEASE, Keys.lease(Keys.GLOBAL_SPACE, lease))));
  }

  /**
   * Puts a lease into a binding. The caller has taken it from any other.
   *
   * @param isNew whether the binding did not hold it
   */
  void put(BindingRecord binding, LeaseRecord lease, boolean isNew) {
    binding.put(lease);
    changed(binding);
    if (isNew) {
      leasesSet.put(lease.key(), OwnerRow.ownedBy(binding.key()));
    }
  }

  /** About how many rows follow from a binding coming into being or going. */
  static int rowsOf(BindingRecord binding) {
    return 3 + binding.relayIds().size() + binding.remoteIds().size();
  }

  /** Takes a lease out of a binding, for it to be put elsewhere in the same write. */
  void remove(BindingRecord binding, LeaseKey lease) {
    binding.remove(lease);
    changed(binding);
  }

  /** Forgets a lease that ran out long ago: whoever follows was told so then. */
  void purge(BindingRecord binding, LeaseKey lease) {
    remove(binding, lease);
    free(lease);
    Entry entry = bindings.get(binding.key());
    if (entry != null && entry.heldBefore != null) {
      entry.heldBefore =
          entry.heldBefore.stream().filter(before -> !before.key().equals(lease)).toList();
    }
  }

  /** Leaves a tombstone where the lease was, or where it never was. */
  void bury(LeaseKey lease, Tombstone tombstone) {
    leasesSet.put(lease, OwnerRow.ended(tombstone));
  }

  /** Leaves nothing where the lease, or its tombstone, was. */
  void free(LeaseKey lease) {
    leasesSet.put(lease, FREE);
  }

  /**
   * Has a binding armed anew.
   *
   * @param least the instant before which the purge need not look, though a lease may have ended
   */
  void arm(BindingRecord binding, long least) {
    changed(binding);
    Entry entry = bindings.get(binding.key());
    if (entry != null) {
      entry.armedLeast = least;
      binding.setArmed(BindingRecord.NOT_ARMED);
    }
  }

  /**
   * Puts all that changed into the batch, in the order of keys: the engine finds the place of a row
   * from that of the one before.
   *
   * @param carried told of each id of a binding that is written
   */
  void writeTo(RowBatch batch, CarriedIds carried) {
    long level = MetaRow.readNumber(rows, MetaKey.LEVEL);
    for (Map.Entry<LeaseKey, OwnerRow> lease : leasesSet.entrySet()) {
      writeLease(batch, lease.getKey(), lease.getValue(), level == Schema.LEVEL_OF_ENDS);
    }
    int format = Schema.rowFormat(level);
    List<Entry> changed =
        bindings.values().stream()
            .filter(entry -> entry.isChanged)
            .sorted(Comparator.comparing(entry -> entry.record.key()))
            .toList();
    for (Entry entry : changed) {
      writeBinding(batch, entry, format, carried);
    }
    history.writeTo(batch);
    // Whoever follows is told in the order of the updates.
    bindings.values().stream().filter(entry -> entry.isChanged).forEach(this::note);
  }

  /** Takes note of a written binding for whoever follows. */
  private void note(Entry entry) {
    BindingRecord record = entry.record;
    List<HeldLease> before = entry.heldBefore;
    if (before == null || (!entry.wasHeld && record.leases().isEmpty())) {
      return;
    }
    long cltt = Math.max(record.cltt(), entry.clttBefore);
    if (!leasesSet.isEmpty()) {
      for (HeldLease held : before) {
        OwnerRow row = leasesSet.get(held.key());
        Tombstone tombstone = row == null || row.equals(FREE) ? null : row.tombstone();
        cltt = tombstone == null ? cltt : Math.max(cltt, tombstone.cltt());
      }
    }
    changes.add(
        new BindingChange(
            record.key(),
            new BindingState(entry.relaysBefore, entry.remotesBefore, entry.hardwareBefore, before),
            new BindingState(
                entry.relaysNow,
                entry.remotesNow,
                record.hardwareAddress(),
                BindingState.held(record.leases().values())),
            cltt,
            record.lastChange()));
  }

  private void writeLease(RowBatch batch, LeaseKey key, OwnerRow now, boolean tellsFormer) {
    OwnerRow before = readLease(key);
    if (before.equals(now)) {
      return;
    }
    Tombstone buried = before.equals(FREE) ? null : before.tombstone();
    if (buried != null) {
      batch.delete(Family.EXPIRY, expiry(key, buried));
    }
    if (now.equals(FREE)) {
      batch.delete(Family.LEASE, Keys.lease(Keys.GLOBAL_SPACE, key));
      return;
    }
    batch.put(Family.LEASE, Keys.lease(Keys.GLOBAL_SPACE, key), now.encode(tellsFormer));
    if (now.tombstone() != null) {
      batch.put(Family.EXPIRY, expiry(key, now.tombstone()));
    }
  }

  private static byte[] expiry(LeaseKey key, Tombstone tombstone) {
    return Keys.expiry(Math.max(0, tombstone.end()), Keys.GLOBAL_SPACE, key);
  }

  private void writeBinding(RowBatch batch, Entry entry, int format, CarriedIds carried) {
    BindingRecord record = entry.record;
    BindingKey key = record.key();
    if (record.leases().isEmpty()) {
      entry.relaysNow = Set.copyOf(record.relayIds());
      entry.remotesNow = Set.copyOf(record.remoteIds());
      deleteBinding(batch, entry);
      return;
    }
    arm(batch, entry);
    carried.note(record);
    encoded.clear();
    int streamSize = BindingCodec.write(record, format, encoded);
    batch.put(Family.BINDING, key.octets(), encoded, encoded.size());
    for (Duid relay : record.relayIds()) {
      batch.put(Family.RELAY, Keys.relay(record.space(), relay, key), encoded, streamSize);
    }
    entry.relaysNow =
        deleteLost(
            entry.relaysBefore,
            record.relayIds(),
            relay -> batch.delete(Family.RELAY, Keys.relay(record.space(), relay, key)));
    for (RemoteId remote : record.remoteIds()) {
      if (!entry.remotesBefore.contains(remote)) {
        batch.put(Family.REMOTE, Keys.remote(record.space(), remote, key));
      }
    }
    entry.remotesNow =
        deleteLost(
            entry.remotesBefore,
            record.remoteIds(),
            remote -> batch.delete(Family.REMOTE, Keys.remote(record.space(), remote, key)));
    if (!entry.wasHeld) {
      batch.put(Family.CLIENT, Keys.client(record.space(), key));
    }
  }

  /**
   * Deletes the index rows of ids that a binding has no more.
   *
   * @return the ids that it has: the set that there was if they are the same, so that whoever
   *     compares the two sees it at once
   */
  private static <T> Set<T> deleteLost(Set<T> before, Set<T> now, Consumer<T> delete) {
    boolean isSame = before.size() == now.size();
    for (T id : before) {
      if (!now.contains(id)) {
        delete.accept(id);
        isSame = false;
      }
    }
    return isSame ? before : Set.copyOf(now);
  }

  /** Arms a binding that has an end and waits for none, or for a later one than it must. */
  private static void arm(RowBatch batch, Entry entry) {
    BindingRecord record = entry.record;
    long earliest = record.earliestEnd();
    boolean isArmed = record.armed() != BindingRecord.NOT_ARMED;
    if (isArmed && record.armed() <= Math.max(0, earliest)) {
      return;
    }
    if (entry.armedBefore != BindingRecord.NOT_ARMED) {
      batch.delete(Family.EXPIRY, Keys.expiry(entry.armedBefore, record.key()));
    }
    if (earliest != Long.MAX_VALUE) {
      record.setArmed(Math.max(entry.armedLeast, earliest));
      batch.put(Family.EXPIRY, Keys.expiry(record.armed(), record.key()));
    }
  }

  private static void deleteBinding(RowBatch batch, Entry entry) {
    if (!entry.wasHeld) {
      return;
    }
    BindingRecord record = entry.record;
    BindingKey key = record.key();
    batch.delete(Family.BINDING, key.octets());
    batch.delete(Family.CLIENT, Keys.client(record.space(), key));
    entry.relaysBefore.forEach(
        relay -> batch.delete(Family.RELAY, Keys.relay(record.space(), relay, key)));
    entry.remotesBefore.forEach(
        remote -> batch.delete(Family.REMOTE, Keys.remote(record.space(), remote, key)));
    if (entry.armedBefore != BindingRecord.NOT_ARMED) {
      batch.delete(Family.EXPIRY, Keys.expiry(entry.armedBefore, key));
    }
  }
}
