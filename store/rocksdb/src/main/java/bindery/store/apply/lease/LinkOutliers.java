package bindery.store.apply.lease;

import bindery.log.v1.Link;
import bindery.log.v1.Outliers;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.model.LinkHint;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.LeaseRecord;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the outliers of each link: the addresses, prefixes, link-addresses, subnet ids and link
 * names that its leases have, but that the link does not declare or that select another link. An
 * example is a reserved prefix outside all pools.
 *
 * <p>A link's definition and its outliers together show which link changes can move its leases,
 * without reading them. A link with outliers has one row in {@code meta}. The outliers of a lease
 * stay after it has left, which can only cause a needless scan. An instance holds the changes of
 * one {@link Overlay}.
 *
 * <p>The links' definitions alone do not show which leases a change moves. For example, a lease
 * that arrives before its subnet is on its relay's link. A new subnet usually matches no outlier,
 * and needs no scan.
 *
 * <p>A link's summary becomes less precise above 16 ranges or 64 ids, and keeps its ranges until
 * the link is empty. That can cause a needless scan or wait.
 */
public final class LinkOutliers {
  public static final byte KEY_TYPE = 3;

  private final RowReader reader;
  private final LinkResolver links;
  private final Map<Integer, Row> rows = new TreeMap<>();

  private record Row(Outliers stored, OutlierSummary current) {
    static Row decode(byte @Nullable [] value) {
      Outliers stored = value == null ? Outliers.getDefaultInstance() : parse(value);
      return new Row(stored, new OutlierSummary(stored));
    }
  }

  LinkOutliers(RowReader reader, LinkResolver links) {
    this.reader = reader;
    this.links = links;
  }

  /** Records the outliers of a lease on this link. A lease without any costs no read. */
  public void track(int link, LeaseRecord lease) {
    Topology topology = links.topology();
    LinkHint hint = lease.hint();
    if (isOutlier(link, lease.key().prefix(), topology.byLease(lease.key()))) {
      edit(link).addLeases(lease.key().prefix());
    }
    Ipv6Address relay = hint.linkAddress();
    if (relay != null && isOutlier(link, Topology.host(relay), topology.byLinkAddress(relay))) {
      edit(link).addRelays(Topology.host(relay));
    }
    if (!hint.name().isEmpty() && !hint.name().equals(links.nameOf(link))) {
      edit(link).addName(hint.name());
    }
    String source = hint.hasSubnet() ? links.sourceName(hint.source()) : null;
    if (source != null && !links.bySubnet(hint).equals(OptionalInt.of(link))) {
      edit(link)
          .addSubnet(
              SourceSubnet.newBuilder().setSource(source).setSubnetId(hint.subnet()).build());
    }
  }

  private boolean isOutlier(int link, Ipv6Prefix range, Optional<Link> selected) {
    return selected.isPresent()
        ? selected.get().getId() != link
        : !links.topology().declares(link, range);
  }

  /** Returns the summary of a link, which the caller may modify. */
  public OutlierSummary edit(int link) {
    return rows.computeIfAbsent(link, id -> Row.decode(reader.get(ColumnFamily.META, key(id))))
        .current();
  }

  /** Returns the current outliers by link id. A link without any may be absent. */
  public Map<Integer, Outliers> readAll() {
    Map<Integer, Outliers> all = new HashMap<>();
    try (RowIterator stored = reader.prefix(ColumnFamily.META, new byte[] {KEY_TYPE})) {
      while (stored.next()) {
        all.put(ByteBuffer.wrap(stored.key()).getInt(1), parse(stored.value()));
      }
    }
    rows.forEach((link, row) -> all.put(link, row.current().toProto()));
    return all;
  }

  void writeTo(RowBatch batch) {
    rows.forEach(
        (link, row) -> {
          Outliers current = row.current().toProto();
          if (current.equals(row.stored())) {
            return;
          }
          if (current.equals(Outliers.getDefaultInstance())) {
            batch.delete(ColumnFamily.META, key(link));
          } else {
            batch.put(ColumnFamily.META, key(link), MetaRowCodec.encodeMessage(current));
          }
        });
  }

  private static Outliers parse(byte[] value) {
    return MetaRowCodec.parse("outliers of a link", Outliers.parser(), value);
  }

  private static byte[] key(int link) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(KEY_TYPE).putInt(link).array();
  }
}
