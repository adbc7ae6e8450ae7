package bindery.store;

import bindery.log.v1.Identity;
import bindery.log.v1.Job;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot of everything in the store, at one revision.
 *
 * <p>Pins a RocksDB snapshot and the generation of the store it is of, until it and all its cursors
 * are closed by who asked for them. May be used and closed on any thread; each cursor is one
 * thread's own. Every method throws {@link IllegalStateException} after {@link #close}, and {@link
 * StoreException} if the engine fails or a row is corrupt.
 */
public final class StoreView implements AutoCloseable {
  private final PinnedSnapshot pinned;
  private final RowReader rows;
  private final AppliedIndex applied;
  private final ClusterTime time;
  private boolean closed;

  /** Takes over one reference to the generation that the caller acquired. */
  StoreView(Generation generation) {
    pinned = new PinnedSnapshot(generation);
    rows = pinned.reader();
    try {
      applied = MetaRow.readApplied(rows);
      time = new ClusterTime(MetaRow.readNumber(rows, MetaKey.CLUSTER_TIME));
    } catch (RuntimeException e) {
      pinned.release();
      throw e;
    }
  }

  private RowReader open() {
    if (closed) {
      throw new IllegalStateException("a closed view of revision " + applied.index());
    }
    return rows;
  }

  /** The Raft index up to which this snapshot holds everything; -1 for an empty store. */
  public long revision() {
    return applied.index();
  }

  /** The instant the log had reached, milliseconds since 1970; 0 before the first entry. */
  public long clusterTimeMillis() {
    return time.unixMillis();
  }

  /** The level whose rules the cluster follows; 0 before the first entry. */
  public synchronized int level() {
    return (int) MetaRow.readNumber(open(), MetaKey.LEVEL);
  }

  /** The index of the entry that changed a link last; 0 if none did. */
  public synchronized long linksChanged() {
    return MetaRow.readNumber(open(), MetaKey.LINKS_CHANGED);
  }

  /** The entries of the log that were passed over by an operator's word, ascending. */
  public synchronized List<Long> skipped() {
    return MetaRow.readNumbers(open(), MetaKey.SKIPPED);
  }

  private synchronized @Nullable Identity identity() {
    byte[] row = open().get(MetaKey.IDENTITY);
    return row == null ? null : MetaRow.parseIdentity(row);
  }

  /** The cluster's name as made at its first start; empty before. */
  public Optional<String> cluster() {
    Identity identity = identity();
    return identity == null ? Optional.empty() : Optional.of(identity.getCluster());
  }

  /** The cluster's DUID, sent as SERVERID (T-18); empty before it was made. */
  public Optional<Duid> clusterDuid() {
    Identity identity = identity();
    return identity == null || identity.getDuid().isEmpty()
        ? Optional.empty()
        : Optional.of(new Duid(Bytes.wrap(identity.getDuid().toByteArray())));
  }

  /** The cluster's incarnation, 16 octets; empty before it was made. */
  public Bytes incarnation() {
    Identity identity = identity();
    return identity == null ? Bytes.EMPTY : Bytes.wrap(identity.getIncarnation().toByteArray());
  }

  /** The settings that decide rows; those never set are unset in it. */
  public synchronized Settings settings() {
    return StoreSettings.read(open());
  }

  /** The same, with what holds in the place of those never set. */
  public Settings settingsInForce() {
    return StoreSettings.inForce(settings());
  }

  /** The links. */
  public synchronized Topology topology() {
    return open().generation().topologies().of(rows);
  }

  /** All sources, by name. */
  public synchronized List<Source> sources() {
    return Sessions.all(open());
  }

  /** How far an empty answer may be believed. */
  public Standing standing() {
    return Standing.of(sources(), settings(), time);
  }

  /**
   * Since when the longest silent source told nothing, seconds since 2000; empty if none is silent.
   * Only a source whose feeder follows its server can be.
   */
  public OptionalLong silentSince() {
    return Silence.since(sources(), settings(), time);
  }

  /** Whether the source follows its server and fell silent. */
  public boolean isSilent(Source source) {
    return Silence.isSilent(source, settings(), time);
  }

  /** The jobs that are not done, oldest first. */
  public synchronized List<Job> jobs() {
    return new JobRows(open()).all();
  }

  /**
   * Whether the purge may have something to forget: up to now, not up to this snapshot. If it has
   * nothing, its next step finds that out.
   */
  public synchronized boolean isPurgeDue() {
    return Purge.isDue(open(), settings(), time.second());
  }

  /** Returns true if a source supplies relay-IDs; see {@link CarriedIds}. */
  public synchronized boolean hasCarriedRelayIds() {
    return open().get(MetaKey.CARRIED_RELAY_ID) != null;
  }

  /** Returns true if a source supplies remote-IDs. */
  public synchronized boolean hasCarriedRemoteIds() {
    return open().get(MetaKey.CARRIED_REMOTE_ID) != null;
  }

  /**
   * What this node saw of the source while it applied entries, since it opened its rows: up to now,
   * not up to this snapshot. By the links as this snapshot has them.
   */
  public synchronized SourceObservation observed(Source source) {
    LinkDecider links =
        new LinkDecider(open().generation().topologies().of(rows), List::of, EntryLimits.RULES);
    links.name(source.getId(), source.getName());
    return Observations.attachedTo(rows.generation())
        .of(source.getId(), links, time.second(), settingsInForce().getSourceSilentAfterSeconds());
  }

  /** The leases that sources fight over, as this node saw it: up to now, as {@link #observed}. */
  public synchronized List<LeaseFight> fights() {
    return Observations.attachedTo(open().generation()).fights(time.second());
  }

  /** RocksDB's estimate of the number of bindings. */
  public synchronized long bindingsEstimate() {
    return open().generation().property(Family.BINDING, "rocksdb.estimate-num-keys");
  }

  /** What the engine keeps of the store: up to now, not up to this snapshot. */
  public synchronized StoreFigures figures() {
    return open().generation().figures();
  }

  /**
   * Counts the bindings by link and by relay-ID. Blocks for reading keys.
   *
   * @param rowsMax the most bindings that are looked at
   */
  public BindingCensus census(long rowsMax) {
    PinnedSnapshot held = pin();
    try {
      return BindingCensus.take(held, revision(), rowsMax);
    } finally {
      held.release();
    }
  }

  /**
   * Walks the bindings of a selector.
   *
   * @param selector what is wanted; its links need not exist
   * @param bulk whether the answer may be large: then blocks read do not displace the cache
   * @param now seconds since 2000: who holds an address is decided among the leases live then; no
   *     other selector looks at it
   */
  public synchronized BindingCursor scan(Selector selector, boolean bulk, long now) {
    open();
    return BindingCursor.open(pinned, selector, bulk, now);
  }

  /**
   * One binding, with what finds who follows it; empty if the client holds nothing on that link.
   */
  public synchronized Optional<HeldBinding> binding(BindingKey key) {
    byte[] row = open().get(Family.BINDING, key.octets());
    if (row == null) {
      return Optional.empty();
    }
    StreamPart stream = new StreamPart();
    stream.wrap(row, 0, row.length);
    BindingRecord binding = BindingCodec.decode(key, row);
    BindingState state =
        new BindingState(
            binding.relayIds(),
            binding.remoteIds(),
            binding.hardwareAddress(),
            BindingState.held(binding.leases().values()));
    return Optional.of(new HeldBinding(key, stream, state));
  }

  /** The binding that a lease is in, live or run out; empty if nobody has it. */
  public synchronized Optional<BindingKey> holder(LeaseKey lease) {
    byte[] row = open().get(Family.LEASE, Keys.lease(Keys.GLOBAL_SPACE, lease));
    return row == null ? Optional.empty() : Optional.ofNullable(OwnerRow.decode(row).owner());
  }

  /**
   * Returns the bindings that have the address or a delegated prefix around it, live or expired.
   * The longest match is first.
   */
  public synchronized List<BindingKey> owners(Ipv6Address address) {
    open();
    return new AddressSearch(pinned, Long.MIN_VALUE).holders(address);
  }

  /**
   * Opens the history from the given time on. The caller closes the cursor.
   *
   * @param since seconds since 2000, inclusive
   * @return empty if changes since then may be missing from the history
   */
  public synchronized Optional<HistoryCursor> historySince(long since) {
    open();
    return HistoryCursor.open(pinned, since);
  }

  /** One more reference to the snapshot, to be released by the caller. */
  synchronized PinnedSnapshot pin() {
    open();
    pinned.retain();
    return pinned;
  }

  /** Lets go of the snapshot, once its cursors are closed too. A second call does nothing. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      pinned.release();
    }
  }
}
