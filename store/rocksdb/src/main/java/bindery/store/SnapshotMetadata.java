package bindery.store;

import bindery.log.v1.ClockJump;
import bindery.log.v1.Job;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.store.model.AppliedIndex;
import bindery.store.model.ClusterTime;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowReader;
import bindery.store.row.AnswerClocks;
import bindery.store.row.MetaKey;
import bindery.store.row.SourceClocks;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the decoded metadata of one state of the store, so that the views of that state read and
 * derive each value only once. A query's cost then does not depend on the number of sources.
 *
 * <p>RocksDB's sequence number identifies the state. The revision would not, because a large entry
 * is applied in several writes. Holds no snapshot. Thread-safe; all values are immutable.
 */
final class SnapshotMetadata {
  final AppliedIndex applied;
  final ClusterTime time;
  final Cached<Integer> level = new Cached<>();
  final Cached<Settings> settings = new Cached<>();
  final Cached<Topology> topology = new Cached<>();
  final Cached<List<Source>> sources = new Cached<>();
  final Cached<List<Job>> jobs = new Cached<>();
  final Cached<ClockJump> clockJump = new Cached<>();
  final Cached<SyncState> syncState = new Cached<>();
  final Cached<OptionalLong> silentSince = new Cached<>();
  final Cached<Boolean> hasRelayIds = new Cached<>();
  final Cached<Boolean> hasRemoteIds = new Cached<>();

  private final long sequence;
  private volatile @Nullable Clocks lastClocks;

  /** Holds a value that is loaded on first use. Racing threads load equal values. */
  static final class Cached<T> {
    private volatile @Nullable T value;

    /** Returns the value. An exception of the loader is not cached. */
    <A> T get(A argument, Function<A, T> loader) {
      T current = value;
      if (current == null) {
        current = loader.apply(argument);
        value = current;
      }
      return current;
    }
  }

  /** Holds the servers' clocks for one read time, which queries round down to the second. */
  record Clocks(
      long stepMillis,
      long nowMillis,
      Cached<SourceClocks> reported,
      Cached<AnswerClocks> forAnswers) {}

  /** Holds the metadata of the newest state of one database that a view has read. */
  private static final class Newest {
    volatile @Nullable SnapshotMetadata metadata;
  }

  private SnapshotMetadata(long sequence, RowReader reader) {
    this.sequence = sequence;
    applied = MetaRowCodec.readApplied(reader);
    time = new ClusterTime(MetaRowCodec.readNumber(reader, MetaKey.CLUSTER_TIME));
  }

  static SnapshotMetadata of(RocksDbHandle database, PinnedSnapshot snapshot) {
    Newest newest = database.attachment(Newest.class, Newest::new);
    SnapshotMetadata cached = newest.metadata;
    long sequence = snapshot.sequenceNumber();
    if (cached != null && cached.sequence == sequence) {
      return cached;
    }
    SnapshotMetadata created = new SnapshotMetadata(sequence, snapshot.reader());
    if (cached == null || cached.sequence < sequence) {
      newest.metadata = created;
    }
    return created;
  }

  /** Returns the clocks for a read; see {@link StoreView#setReadTime}. */
  Clocks clocksAt(long barrierMillis, long readMillis) {
    long unlogged = barrierMillis - time.unixMillis();
    long step = unlogged > ClusterTime.STEP_MILLIS ? unlogged : 0;
    long now = Math.max(readMillis, time.unixMillis());
    Clocks clocks = lastClocks;
    if (clocks == null || clocks.stepMillis() != step || clocks.nowMillis() != now) {
      clocks = new Clocks(step, now, new Cached<>(), new Cached<>());
      lastClocks = clocks;
    }
    return clocks;
  }
}
