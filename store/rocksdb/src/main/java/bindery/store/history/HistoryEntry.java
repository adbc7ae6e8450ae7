package bindery.store.history;

import bindery.log.v1.EndedPeriods;
import bindery.log.v1.HistoryRecord;
import bindery.log.v1.LateUpdate;
import bindery.log.v1.LeasePeriod;
import bindery.log.v1.TimeOnHold;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.ClientIdentifiers;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.SearchIndexKeys;
import bindery.store.scan.BindingSelector;
import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decodes a stored history record. Methods throw {@link StoreException} if it is corrupt. */
public record HistoryEntry(HistoryRecord record) {
  public static HistoryEntry decode(byte[] row) {
    return new HistoryEntry(MetaRowCodec.parse("history row", HistoryRecord.parser(), row));
  }

  /** Returns the binding as it was, with only the leases that left it; empty for other records. */
  public Optional<BindingSelector.MatchFields> formerBinding() {
    if (!record.hasPeriods()) {
      return Optional.empty();
    }
    EndedPeriods periods = record.getPeriods();
    try {
      return Optional.of(
          new BindingSelector.MatchFields(
              new BindingKey(periods.getLink(), new Duid(bytes(periods.getClient()))),
              periods.getRelayIdsList().stream().map(id -> new Duid(bytes(id))).toList(),
              periods.getRemoteIdsList().stream().map(id -> new RemoteId(bytes(id))).toList(),
              leases()));
    } catch (IllegalArgumentException e) {
      throw corrupt(e);
    }
  }

  /** Returns a topology with only the link as it was; empty for a record of leases. */
  public Optional<Topology> formerLink() {
    return record.hasFormerLink()
        ? Optional.of(Topology.of(List.of(record.getFormerLink())))
        : Optional.empty();
  }

  /** Returns the client's last exchange about these leases, in seconds since 2000. */
  public long cltt() {
    return DhcpTime.ofUnixSeconds(
        periods().stream().mapToLong(LeasePeriod::getCltt).max().orElse(0));
  }

  /** Returns the keys of the index rows that this record has under its key. */
  public List<byte[]> indexKeys(byte[] key) {
    KeyRange index = record.hasLate() ? HistoryKeys.LATE_INDEX_ROWS : HistoryKeys.INDEX_ROWS;
    return leases().stream().map(lease -> HistoryKeys.index(index, lease, key)).toList();
  }

  /** Returns the keys of the rows that this record has in the search index under its key. */
  public List<byte[]> searchKeys(byte[] key) {
    if (!record.getLate().getClient().isEmpty()) {
      return List.of(SearchIndexKeys.ofLateUpdate(key, bytes(record.getLate().getClient())));
    }
    return record.hasPeriods() ? SearchIndexKeys.ofRecord(key, identifiers()) : List.of();
  }

  private ClientIdentifiers identifiers() {
    EndedPeriods ended = record.getPeriods();
    try {
      return new ClientIdentifiers(
          new Duid(bytes(ended.getClient())),
          bytes(ended.getHardwareAddress()),
          bytes(ended.getRelayData()),
          ended.getRemoteIdsList().stream().map(id -> new RemoteId(bytes(id))).toList(),
          ended.getPeriodsList().stream().map(LeasePeriod::getHostname).toList());
    } catch (IllegalArgumentException e) {
      throw corrupt(e);
    }
  }

  /** Returns one period for each lease. A record that version 0.x wrote can list a lease twice. */
  List<LeasePeriod> periods() {
    return oncePerLease(record.getPeriods().getPeriodsList());
  }

  /**
   * Keeps one period for each lease, out of those that one change has ended.
   *
   * <p>A lease can occur twice: an exchange that gives a binding its first line ends the periods of
   * all its leases, and can then update one of them. If both periods have the same start, the
   * second is kept, because it has the real end reason. Otherwise the second has zero length, and
   * the first is kept.
   */
  static List<LeasePeriod> oncePerLease(List<LeasePeriod> ended) {
    if (ended.size() < 2) {
      return ended;
    }
    Map<List<Object>, LeasePeriod> byLease = new LinkedHashMap<>();
    for (LeasePeriod period : ended) {
      byLease.merge(
          List.of(
              period.getKind(), period.getPrefix().getAddress(), period.getPrefix().getLength()),
          period,
          (first, second) -> first.getSince() == second.getSince() ? second : first);
    }
    return List.copyOf(byLease.values());
  }

  /** Returns each lease of the record once, in the order of {@link #periods}. */
  public List<LeaseKey> leases() {
    try {
      if (record.hasLate()) {
        LateUpdate late = record.getLate();
        return List.of(
            new LeaseKey(LeaseKey.Kind.of(late.getKind()), Topology.of(late.getPrefix())));
      }
      if (record.hasOnHold()) {
        TimeOnHold time = record.getOnHold();
        return List.of(
            new LeaseKey(LeaseKey.Kind.of(time.getKind()), Topology.of(time.getPrefix())));
      }
      return periods().stream()
          .map(
              period ->
                  new LeaseKey(LeaseKey.Kind.of(period.getKind()), Topology.of(period.getPrefix())))
          .toList();
    } catch (IllegalArgumentException e) {
      throw corrupt(e);
    }
  }

  private static Bytes bytes(ByteString value) {
    return Bytes.wrap(value.toByteArray());
  }

  private static StoreException corrupt(IllegalArgumentException cause) {
    return new StoreDamagedException("corrupt history row: " + cause.getMessage(), cause);
  }
}
