package bindery.store.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import bindery.log.v1.Result;
import bindery.model.Bytes;
import bindery.store.BindingStore;
import bindery.store.ChangeListener;
import bindery.store.StoreView;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.row.BindingChange;
import bindery.store.row.BindingState;
import bindery.store.row.ColumnFamily;
import bindery.store.row.StoredLease;
import bindery.store.tool.StoreVerifier;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Computes checksums of everything that a store produces while it applies one log: the results, all
 * rows after each entry, and the events of a {@link ChangeListener}.
 *
 * <p>The recording of {@link ReleasedRulesTest} depends on the bytes that this class hashes and on
 * their order, so they must not change.
 */
final class LogDigester implements ChangeListener {
  private final BindingStore store;
  private final CRC32C results = new CRC32C();
  private final CRC32C rows = new CRC32C();
  private final CRC32C events = new CRC32C();

  /** Holds the CRC-32C of each kind of output of a whole log. */
  record Digests(int results, int rows, int events, int contentHash) {}

  LogDigester(BindingStore store) {
    this.store = store;
  }

  /**
   * Adds the result of the entry that was just applied, and all rows of the store.
   *
   * @return one byte of a checksum of the output so far, which locates the first entry that differs
   */
  byte addEntry(Result result) {
    add(results, result.toByteArray());
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        for (ColumnFamily family : ColumnFamily.values()) {
          addRows(pinned, family);
        }
      } finally {
        pinned.release();
      }
    }
    return (byte) (results.getValue() ^ rows.getValue() ^ events.getValue());
  }

  // An empty column family adds nothing, so that a later level can define a new one.
  private void addRows(PinnedSnapshot pinned, ColumnFamily family) {
    try (RowIterator iterator = pinned.reader().all(family)) {
      while (iterator.next()) {
        add(rows, family.label().getBytes(UTF_8));
        add(rows, iterator.key());
        add(rows, iterator.value());
      }
    }
  }

  Digests finish() {
    CRC32C contentHash = new CRC32C();
    try (StoreView view = store.view()) {
      contentHash.update(StoreVerifier.verify(view).contentHash().toArray());
    }
    return new Digests(
        (int) results.getValue(),
        (int) rows.getValue(),
        (int) events.getValue(),
        (int) contentHash.getValue());
  }

  @Override
  public void onApplied(long revision, long clusterTimeMillis, List<BindingChange> changes) {
    add(events, revision, clusterTimeMillis, changes.size());
    for (BindingChange change : changes) {
      add(events, change.key().toBytes());
      addState(change.before());
      addState(change.after());
      add(events, change.cltt(), change.lastChange());
    }
  }

  @Override
  public void onReplaced(long revision) {
    add(events, -revision);
  }

  private void addState(BindingState state) {
    add(events, state.relayIds().size(), state.remoteIds().size(), state.storedLeases().size());
    // The order of these sets differs in each JVM.
    state.relayIds().stream().sorted().forEach(id -> add(events, id.octets()));
    state.remoteIds().stream().sorted().forEach(id -> add(events, id.octets()));
    add(events, state.hardwareAddress());
    for (StoredLease lease : state.storedLeases()) {
      add(events, lease.key().kind().code(), lease.key().prefix().length());
      add(events, lease.key().prefix().address().toArray());
      add(
          events,
          lease.preferredEnd(),
          lease.validEnd(),
          lease.cltt(),
          lease.description().poolId());
      add(events, lease.description().hostname().getBytes(UTF_8));
    }
  }

  private static void add(CRC32C checksum, Bytes bytes) {
    add(checksum, bytes.toArray());
  }

  private static void add(CRC32C checksum, byte[] bytes) {
    add(checksum, bytes.length);
    checksum.update(bytes);
  }

  private static void add(CRC32C checksum, long... numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
    bytes.asLongBuffer().put(numbers);
    checksum.update(bytes);
  }
}
