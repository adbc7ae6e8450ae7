package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.model.UpdateLimits;
import bindery.store.model.StoreDamagedException;
import bindery.util.Plural;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Holds the decoded, mutable state of one binding: the leases and attributes of one client on one
 * link and line.
 *
 * <p>The attributes are the CLT, relay data, options, hardware address, relay-IDs and remote-IDs.
 * Used by the apply thread only; {@link BindingCodec} converts it to and from a row. Times are
 * seconds since 2000.
 */
public final class BindingRecord {
  public static final int LEASES_MAX = UpdateLimits.LEASES_MAX;

  public static final long NOT_SCHEDULED = -1;

  // Upper bounds for the client, times, counts and lengths; and for the length field of an id.
  private static final long FIXED_BYTES = 400;
  private static final int ID_BYTES = 3;

  private final BindingKey key;
  private int space = Keys.GLOBAL_SPACE;
  private long cltt;
  private long lastChange;
  private Bytes relayData = Bytes.EMPTY;
  private boolean isDirect;
  private boolean hasGrantAfterClt;
  private Bytes options = Bytes.EMPTY;
  private Bytes hardwareAddress = Bytes.EMPTY;
  private long scheduledExpiry = NOT_SCHEDULED;
  private List<Duid> relayIds = List.of();
  private List<RemoteId> remoteIds = List.of();
  private long idBytes;
  private final SortedMap<LeaseKey, LeaseRecord> leases = new TreeMap<>();
  private final SortedMap<LeaseKey, LeaseRecord> leasesView =
      Collections.unmodifiableSortedMap(leases);
  private long leaseBytes;

  public BindingRecord(BindingKey key) {
    this.key = key;
  }

  public BindingKey key() {
    return key;
  }

  /** Returns the link id, or 0 if unknown. */
  public int link() {
    return key.link();
  }

  public Duid client() {
    return key.client();
  }

  /** Returns the VPN, 0..65535. */
  public int space() {
    return space;
  }

  public void setSpace(int value) {
    space = value;
  }

  /** Returns the time of the client's last exchange on this link. */
  public long cltt() {
    return cltt;
  }

  /** Adds seconds to the server's times of each lease. The CLT moves with the newest lease. */
  void shiftTimes(ToLongFunction<LeaseRecord> seconds) {
    boolean isAnyShifted = false;
    for (LeaseRecord lease : leases.values()) {
      isAnyShifted |= seconds.applyAsLong(lease) != 0;
    }
    if (isAnyShifted) {
      List<LeaseRecord> stored = List.copyOf(leases.values());
      LeaseRecord newest = Collections.max(stored, Comparator.comparingLong(LeaseRecord::cltt));
      setCltt(cltt() + seconds.applyAsLong(newest));
      stored.forEach(lease -> put(lease.shiftedBy(seconds.applyAsLong(lease))));
    }
  }

  /**
   * Records in the row whether a lease was granted after the CLT, as when the server's clock was
   * set back. Answers otherwise take the CLT as the time of the latest grant, without decoding the
   * leases.
   */
  public void flagGrantAfterClt() {
    hasGrantAfterClt = false;
    for (LeaseRecord lease : leases.values()) {
      hasGrantAfterClt |= lease.granted() > cltt;
    }
  }

  boolean hasGrantAfterClt() {
    return hasGrantAfterClt;
  }

  public void setCltt(long time) {
    cltt = time;
  }

  /** Returns the cluster time of the last change. */
  public long lastChange() {
    return lastChange;
  }

  public void setLastChange(long time) {
    lastChange = time;
  }

  /**
   * Returns the data of OPTION_LQ_RELAY_DATA from the last relayed exchange, at most 65,535 octets.
   * In a row that version 0.x wrote, a direct exchange may have cleared it.
   */
  public Bytes relayData() {
    return relayData;
  }

  public void setRelayData(Bytes data) {
    relayData = data;
    isDirect = false;
  }

  /** Returns true if a direct exchange followed the relay data, so that answers omit it (S-54). */
  public boolean isDirect() {
    return isDirect;
  }

  public void markDirect() {
    isDirect = !relayData.isEmpty();
  }

  /** Replaces the relay data and the ids. */
  public void setLine(Bytes data, List<Duid> relays, List<RemoteId> remotes) {
    setRelayData(data);
    setIds(relays, remotes);
  }

  /** Replaces the ids. The lists may have any order, and may repeat an id. */
  public void setIds(List<Duid> relays, List<RemoteId> remotes) {
    relayIds = ascending(relays);
    remoteIds = ascending(remotes);
    idBytes = idBytes(relayIds, remoteIds);
  }

  /** Returns the distinct ids in ascending order, as an immutable list. */
  static <T extends Comparable<T>> List<T> ascending(List<T> ids) {
    return List.copyOf(ids.size() < 2 ? ids : new TreeSet<>(ids));
  }

  /** Returns the encoded options that a requestor may request, at most 65,535 octets. */
  public Bytes options() {
    return options;
  }

  public void setOptions(Bytes encoded) {
    options = encoded;
  }

  /** Returns the hardware address; empty if the server reported none. */
  public Bytes hardwareAddress() {
    return hardwareAddress;
  }

  public void setHardwareAddress(Bytes address) {
    hardwareAddress = address;
  }

  /** Returns the time of this binding's only row in the expiry index, or {@link #NOT_SCHEDULED}. */
  public long scheduledExpiry() {
    return scheduledExpiry;
  }

  /** Sets the scheduled expiry. The caller writes the index row. */
  public void setScheduledExpiry(long time) {
    scheduledExpiry = time;
  }

  /** Returns the relay-IDs of the newest relayed exchange, ascending and immutable. */
  public List<Duid> relayIds() {
    return relayIds;
  }

  /** Returns the remote-IDs of the newest relayed exchange, ascending and immutable. */
  public List<RemoteId> remoteIds() {
    return remoteIds;
  }

  public boolean hasIds(List<Duid> relays, List<RemoteId> remotes) {
    return areSameIds(relayIds, relays) && areSameIds(remoteIds, remotes);
  }

  /** Compares two lists of ids. Unlike {@link List#equals}, it creates no iterators. */
  public static <T> boolean areSameIds(List<T> ids, List<T> others) {
    int count = ids.size();
    boolean areSame = count == others.size();
    for (int i = 0; areSame && i < count; i++) {
      areSame = ids.get(i).equals(others.get(i));
    }
    return areSame;
  }

  public boolean hasRelaysOf(DecodedExchange exchange) {
    return relayData.equals(exchange.relayData())
        && hasIds(exchange.relayIds(), exchange.remoteIds());
  }

  public SortedMap<LeaseKey, LeaseRecord> leases() {
    return leasesView;
  }

  /** Returns a lease that the lease index assigns to this binding. */
  public LeaseRecord indexedLease(LeaseKey lease) {
    LeaseRecord stored = leases.get(lease);
    if (stored == null) {
      throw new StoreDamagedException(
          "corrupt lease index: %s is recorded as owned by %s, but that binding does not contain it"
              .formatted(lease, key));
    }
    return stored;
  }

  public void put(LeaseRecord lease) {
    LeaseRecord before = leases.put(lease.key(), lease);
    leaseBytes += lease.maxEncodedSize() - (before == null ? 0 : before.maxEncodedSize());
  }

  public void remove(LeaseKey lease) {
    LeaseRecord before = leases.remove(lease);
    leaseBytes -= before == null ? 0 : before.maxEncodedSize();
  }

  /** Returns an upper bound for the size of the leases in the row. */
  public long leaseBytes() {
    return leaseBytes;
  }

  /** Returns an upper bound for the size of the row without its leases. */
  public long attributeBytes() {
    return attributeBytes(relayData, options, hardwareAddress, idBytes);
  }

  static long attributeBytes(Bytes relayData, Bytes options, Bytes hardwareAddress, long idBytes) {
    return FIXED_BYTES + relayData.size() + options.size() + hardwareAddress.size() + idBytes;
  }

  /** Returns an upper bound for the size of the ids in the row. */
  static long idBytes(List<Duid> relayIds, List<RemoteId> remoteIds) {
    long bytes = 0;
    for (int i = 0; i < relayIds.size(); i++) {
      bytes += ID_BYTES + relayIds.get(i).octets().size();
    }
    for (int i = 0; i < remoteIds.size(); i++) {
      bytes += ID_BYTES + remoteIds.get(i).octets().size();
    }
    return bytes;
  }

  /** Returns an upper bound for the size of all rows of the binding, including indexes. */
  public long rowBytes() {
    return rowBytes(attributeBytes() + leaseBytes, relayIds.size());
  }

  public static long rowBytes(long bytes, int relayIds) {
    return bytes * (2 + relayIds); // one extra for the index keys
  }

  /** Copies the attributes of another binding, but not its leases or scheduled expiry. */
  public void copyAttributesFrom(BindingRecord other) {
    cltt = other.cltt;
    options = other.options;
    hardwareAddress = other.hardwareAddress;
    setLine(other.relayData, other.relayIds, other.remoteIds);
    isDirect = other.isDirect;
  }

  /** Clears the attributes after the last lease is gone. Keeps the scheduled expiry. */
  public void clearAttributes() {
    cltt = 0;
    lastChange = 0;
    setRelayData(Bytes.EMPTY);
    options = Bytes.EMPTY;
    hardwareAddress = Bytes.EMPTY;
    setIds(List.of(), List.of());
  }

  /** Returns the earliest lease expiry, or {@link Long#MAX_VALUE} if no lease expires. */
  public long earliestEnd() {
    long earliest = Long.MAX_VALUE;
    for (LeaseRecord lease : leases.values()) {
      earliest = Math.min(earliest, lease.validEnd());
    }
    return earliest;
  }

  @Override
  public String toString() {
    return key + " with " + Plural.of(leases.size(), "lease");
  }
}
