package bindery.store.rocks;

import bindery.log.v1.Link;
import bindery.store.model.Topology;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the latest {@link Topology}, so that queries do not rebuild it. It is valid for every
 * snapshot whose links last changed at the same revision. Thread-safe.
 */
public final class TopologyCache {
  private record Entry(long revision, Topology topology) {}

  private volatile @Nullable Entry last;

  /** Caches the topology that an entry produced, so that the next entry need not read all links. */
  public void put(long revision, Topology topology) {
    last = new Entry(revision, topology);
  }

  public Topology get(RowReader reader) {
    long revision = MetaRowCodec.readNumber(reader, MetaKey.LINKS_CHANGED);
    Entry cached = last;
    if (cached != null && cached.revision() == revision) {
      return cached.topology();
    }
    List<Link> links = new ArrayList<>();
    try (RowIterator range = reader.all(ColumnFamily.LINK)) {
      while (range.next()) {
        links.add(MetaRowCodec.parseLink(range.value()));
      }
    }
    Topology topology = Topology.of(links);
    if (cached == null || cached.revision() < revision) {
      last = new Entry(revision, topology);
    }
    return topology;
  }
}
