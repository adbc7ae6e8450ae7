package bindery.store.row;

import bindery.base.Sha256;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.RemoteId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Holds the relay data and ids that place a lease within its link, and compares them. Relay options
 * that do not identify the line, such as a DSL rate, are ignored.
 *
 * @param relayIds ascending; likewise {@code remoteIds}
 */
public record ClientLine(Bytes relayData, List<Duid> relayIds, List<RemoteId> remoteIds) {
  public static final ClientLine UNKNOWN = new ClientLine(Bytes.EMPTY, List.of(), List.of());

  public static ClientLine of(BindingRecord binding) {
    return new ClientLine(binding.relayData(), binding.relayIds(), binding.remoteIds());
  }

  public static ClientLine of(DecodedExchange exchange) {
    return exchange.relayed()
        ? new ClientLine(exchange.relayData(), exchange.relayIds(), exchange.remoteIds())
        : UNKNOWN;
  }

  public static ClientLine of(FormerBinding former) {
    return former.relayData().isEmpty()
        ? UNKNOWN
        : new ClientLine(former.relayData(), former.relayIds(), former.remoteIds());
  }

  public boolean isKnown() {
    return !relayData.isEmpty() || hasIds();
  }

  private boolean hasIds() {
    return !relayIds.isEmpty() || !remoteIds.isEmpty();
  }

  /** Returns true if both identify the same subscriber line. Ignores the peer-address. */
  public boolean isSameLine(ClientLine other) {
    return matches(other, false);
  }

  /** Returns true if the client also has the same address there, and so the same route. */
  public boolean isSamePath(ClientLine other) {
    return matches(other, true);
  }

  private boolean matches(ClientLine other, boolean comparesPeer) {
    if (!BindingRecord.areSameIds(relayIds, other.relayIds)
        || !BindingRecord.areSameIds(remoteIds, other.remoteIds)) {
      return false;
    }
    // In a row that version 0.x wrote, a direct exchange may have cleared the relay data but kept
    // the ids. For such a binding, equal ids are enough.
    boolean hasOnlyIds = hasIds() && (relayData.isEmpty() || other.relayData.isEmpty());
    if (hasOnlyIds || relayData.equals(other.relayData)) {
      return true;
    }
    AccessLine own = accessLine();
    AccessLine theirs = other.accessLine();
    return comparesPeer
        ? own.equals(theirs)
        : own.hasPortOf(theirs) && own.modem().equals(theirs.modem());
  }

  private AccessLine accessLine() {
    return AccessLine.of(relayData).orElse(AccessLine.NONE);
  }

  /** Returns a hash of what {@link #isSamePath} compares. It is part of stored keys. */
  public long pathHash() {
    AccessLine line = accessLine();
    RowEncoder out = new RowEncoder(256).address(line.linkAddress()).address(line.peer());
    out.lengthPrefixed(line.interfaceId()).lengthPrefixed(line.subscriberId());
    out.lengthPrefixed(line.modem()).varint(relayIds.size());
    relayIds.forEach(id -> out.lengthPrefixed(id.octets()));
    remoteIds.forEach(id -> out.lengthPrefixed(id.octets()));
    return ByteBuffer.wrap(Sha256.newDigest().digest(out.toArray())).getLong();
  }

  public void copyTo(BindingRecord binding) {
    binding.setLine(relayData, relayIds, remoteIds);
  }
}
