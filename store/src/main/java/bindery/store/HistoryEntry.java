package bindery.store;

import bindery.log.v1.EndedPeriods;
import bindery.log.v1.HistoryRecord;
import bindery.log.v1.LeasePeriod;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * Gives access to one history record with the types of the model. Methods throw {@link
 * StoreException} if the record is corrupt.
 */
public record HistoryEntry(HistoryRecord record) {
  static HistoryEntry decode(byte[] row) {
    return new HistoryEntry(MetaRow.parse("history row", HistoryRecord.parser(), row));
  }

  /** Returns the binding as it was, with only the leases that left it; empty for a link record. */
  public Optional<Selector.Traits> formerBinding() {
    if (!record.hasPeriods()) {
      return Optional.empty();
    }
    EndedPeriods place = record.getPeriods();
    try {
      return Optional.of(
          new Selector.Traits(
              new BindingKey(place.getLink(), new Duid(bytes(place.getClient()))),
              place.getRelayIdsList().stream().map(id -> new Duid(bytes(id))).toList(),
              place.getRemoteIdsList().stream().map(id -> new RemoteId(bytes(id))).toList(),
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
        record.getPeriods().getPeriodsList().stream()
            .mapToLong(LeasePeriod::getCltt)
            .max()
            .orElse(0));
  }

  List<LeaseKey> leases() {
    try {
      return record.getPeriods().getPeriodsList().stream()
          .map(one -> new LeaseKey(LeaseKey.Kind.of(one.getKind()), Topology.of(one.getPrefix())))
          .toList();
    } catch (IllegalArgumentException e) {
      throw corrupt(e);
    }
  }

  private static Bytes bytes(ByteString value) {
    return Bytes.wrap(value.toByteArray());
  }

  private static StoreException corrupt(IllegalArgumentException cause) {
    return new StoreException(
        "corrupt history row: " + cause.getMessage() + "; " + StoreException.REMEDY, cause);
  }
}
