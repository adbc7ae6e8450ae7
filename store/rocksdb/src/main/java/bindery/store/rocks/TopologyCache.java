package bindery.store.rocks;

import bindery.log.v1.Link;
import bindery.store.model.Topology;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the latest {@link Topology}, so that queries do not rebuild it. It is valid for every
 * snapshot whose links last changed at the same revision. Thread-safe.
 *
 * <p>Readers see the previous links until the entry that changes them is written, and older
 * snapshots see them longer. So the cache also finds the previous topology while anything uses it.
 */
public final class TopologyCache {
  private record Entry(long revision, Topology topology) {}

  private record Previous(long revision, WeakReference<Topology> topology) {}

  private volatile @Nullable Entry last;
  private volatile @Nullable Previous previous;

  /** Caches the topology that an entry produced, so that the next entry need not read all links. */
  public synchronized void put(long revision, Topology topology) {
    Entry cached = last;
    if (cached != null) {
      previous = new Previous(cached.revision(), new WeakReference<>(cached.topology()));
    }
    last = new Entry(revision, topology);
  }

  public Topology get(RowReader reader) {
    long revision = MetaRowCodec.readNumber(reader, MetaKey.LINKS_CHANGED);
    Entry cached = last;
    if (cached != null && cached.revision() == revision) {
      return cached.topology();
    }
    Previous older = previous;
    Topology inUse = older != null && older.revision() == revision ? older.topology().get() : null;
    return inUse != null ? inUse : read(reader, revision);
  }

  private Topology read(RowReader reader, long revision) {
    List<Link> links = new ArrayList<>();
    try (RowIterator range = reader.all(ColumnFamily.LINK)) {
      while (range.next()) {
        links.add(MetaRowCodec.parseLink(range.value()));
      }
    }
    Topology topology = Topology.of(links);
    putIfNewer(revision, topology);
    return topology;
  }

  private synchronized void putIfNewer(long revision, Topology topology) {
    Entry cached = last;
    if (cached == null || cached.revision() < revision) {
      put(revision, topology);
    }
  }
}
