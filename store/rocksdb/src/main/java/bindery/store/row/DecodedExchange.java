package bindery.store.row;

import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.model.EntryLimits;
import bindery.store.model.LinkHint;
import bindery.store.model.RejectedItemException;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client exchange from a log entry, validated and decoded into model types. The feed
 * service has already checked it; it is checked again here because no entry may be able to crash a
 * replica.
 *
 * @param client null only if every lease is declined
 * @param cltt seconds since 2000
 * @param linkName empty if not given
 * @param linkAddress the innermost non-zero link-address; null if there is none
 * @param relayIds ascending and immutable; likewise {@code remoteIds}
 */
public record DecodedExchange(
    @Nullable Duid client,
    long cltt,
    String linkName,
    boolean hasSubnet,
    long subnet,
    @Nullable Ipv6Address linkAddress,
    boolean relayed,
    Bytes relayData,
    List<Duid> relayIds,
    List<RemoteId> remoteIds,
    Bytes options,
    Bytes hardwareAddress,
    boolean copy,
    boolean relaysUnknown,
    boolean hasOneLeasePerAddress,
    boolean isCurrent,
    boolean reportsConflicts,
    List<DecodedLease> leases) {

  private static final int OPTION_DATA_MAX = 0xffff;
  private static final int HARDWARE_ADDRESS_MAX = 255;

  /**
   * Holds the update for one lease. Lifetimes are seconds from {@code granted}, or 4294967295 for
   * infinity. Times are seconds since 2000, and {@code endedAt} is 0 if unknown.
   */
  public record DecodedLease(
      Lease.Operation operation,
      LeaseKey key,
      int iaid,
      long preferred,
      long valid,
      long granted,
      Bytes options,
      Lease.EndReason reason,
      boolean isReasonAssumed,
      LeaseDescription description,
      boolean isRegistered,
      long endedAt,
      OptionalLong expectedVersion) {
    private DecodedLease withTimes(LongUnaryOperator convert) {
      return new DecodedLease(
          operation,
          key,
          iaid,
          preferred,
          valid,
          Math.max(0, convert.applyAsLong(granted)),
          options,
          reason,
          isReasonAssumed,
          description,
          isRegistered,
          endedAt == 0 ? 0 : Math.max(0, convert.applyAsLong(endedAt)),
          expectedVersion);
    }

    public boolean isDecline() {
      return operation == Lease.Operation.END && reason == Lease.EndReason.DECLINED;
    }

    /** Returns true if the client took part in this update, so that the CLT advances. */
    public boolean involvesClient() {
      return operation != Lease.Operation.END
          || reason == Lease.EndReason.RELEASED
          || reason == Lease.EndReason.DECLINED;
    }
  }

  /** Decodes the message, or rejects it if a field is invalid or exceeds a limit. */
  public static DecodedExchange decode(Exchange message, EntryLimits limits)
      throws RejectedItemException {
    checkIds(RejectReason.BAD_RELAY_ID, "relay-IDs", message.getRelayIdsCount(), limits);
    checkIds(RejectReason.BAD_REMOTE_ID, "remote-IDs", message.getRemoteIdsCount(), limits);
    if (message.getSpace() != Keys.GLOBAL_SPACE) {
      throw new RejectedItemException(
          RejectReason.UNKNOWN_SPACE,
          "unknown address space (VPN) " + message.getSpace() + " (expected 0)");
    }
    if (message.getRelayData().size() > OPTION_DATA_MAX) {
      throw tooLong(RejectReason.BAD_RELAY, "relay data", message.getRelayData(), OPTION_DATA_MAX);
    }
    if (message.getOptions().size() > OPTION_DATA_MAX) {
      throw tooLong(RejectReason.BAD_OPTIONS, "options", message.getOptions(), OPTION_DATA_MAX);
    }
    if (message.getHardwareAddress().size() > HARDWARE_ADDRESS_MAX) {
      throw tooLong(
          RejectReason.MALFORMED_ITEM,
          "hardware address",
          message.getHardwareAddress(),
          HARDWARE_ADDRESS_MAX);
    }
    try {
      return decodeFields(message);
    } catch (IllegalArgumentException e) {
      throw new RejectedItemException(RejectReason.MALFORMED_ITEM, String.valueOf(e.getMessage()));
    }
  }

  private static void checkIds(RejectReason reason, String field, int count, EntryLimits limits)
      throws RejectedItemException {
    if (count > limits.ids()) {
      throw new RejectedItemException(
          reason,
          "the exchange has " + count + " " + field + " (expected at most " + limits.ids() + ")");
    }
  }

  private static RejectedItemException tooLong(
      RejectReason reason, String field, ByteString value, int max) {
    return new RejectedItemException(
        reason, field + " too long: " + value.size() + " octets (expected at most " + max + ")");
  }

  private static DecodedExchange decodeFields(Exchange message) throws RejectedItemException {
    Duid client = message.getClient().isEmpty() ? null : new Duid(bytes(message.getClient()));
    List<Duid> relayIds = decodeIds(message.getRelayIdsList(), Duid::new);
    List<RemoteId> remoteIds = decodeIds(message.getRemoteIdsList(), RemoteId::new);
    List<DecodedLease> leases = new ArrayList<>(message.getLeasesCount());
    Set<LeaseKey> seen = new HashSet<>();
    for (Lease lease : message.getLeasesList()) {
      DecodedLease decoded = decodeLease(lease);
      if (message.getLeasesCount() > 1 && !seen.add(decoded.key())) {
        throw new RejectedItemException(
            RejectReason.BAD_ADDRESS,
            decoded.key() + " appears twice in one exchange (expected once)");
      }
      if (client == null && !decoded.isDecline()) {
        throw new RejectedItemException(
            RejectReason.BAD_CLIENT, "the exchange has no client (expected a DUID)");
      }
      leases.add(decoded);
    }
    if (client == null && leases.isEmpty()) {
      throw new RejectedItemException(
          RejectReason.BAD_CLIENT, "the exchange has no client (expected a DUID)");
    }
    return new DecodedExchange(
        client,
        DhcpTime.ofUnixSeconds(message.getCltt()),
        message.getLink(),
        message.hasSubnetId(),
        message.getSubnetId(),
        message.getLinkAddress().isEmpty()
            ? null
            : Ipv6Address.of(message.getLinkAddress().toByteArray()),
        message.getRelayed(),
        bytes(message.getRelayData()),
        relayIds,
        remoteIds,
        bytes(message.getOptions()),
        bytes(message.getHardwareAddress()),
        message.getCopy(),
        message.getRelaysUnknown() && !message.getRelayed(),
        message.getOneLeasePerAddress(),
        message.getCurrent(),
        message.getReportConflicts(),
        leases);
  }

  private static <T extends Comparable<T>> List<T> decodeIds(
      List<ByteString> encoded, Function<Bytes, T> toId) {
    List<T> ids = IdCollections.list(encoded.size(), i -> toId.apply(bytes(encoded.get(i))));
    return BindingRecord.ascending(ids);
  }

  private static DecodedLease decodeLease(Lease lease) throws RejectedItemException {
    LeaseKey key =
        new LeaseKey(
            LeaseKey.Kind.of(lease.getKind()),
            new Ipv6Prefix(
                Ipv6Address.of(lease.getAddress().toByteArray()), lease.getPrefixLength()));
    if (lease.getOptions().size() > LeaseRecord.OPTIONS_MAX) {
      throw tooLong(
          RejectReason.BAD_OPTIONS, "lease options", lease.getOptions(), LeaseRecord.OPTIONS_MAX);
    }
    LeaseDescription description = LeaseDescription.decode(lease, key);
    return new DecodedLease(
        lease.getOperation(),
        key,
        lease.getIaid(),
        Integer.toUnsignedLong(lease.getPreferred()),
        Integer.toUnsignedLong(lease.getValid()),
        DhcpTime.ofUnixSeconds(lease.getGranted()),
        bytes(lease.getOptions()),
        lease.getEndReason(),
        lease.getEndReasonAssumed(),
        description,
        lease.getRegistered() && key.kind() == LeaseKey.Kind.ADDRESS,
        lease.getEndedAt() == 0 ? 0 : DhcpTime.ofUnixSeconds(lease.getEndedAt()),
        lease.hasExpectedVersion()
            ? OptionalLong.of(lease.getExpectedVersion())
            : OptionalLong.empty());
  }

  private static Bytes bytes(ByteString value) {
    return value.isEmpty() ? Bytes.EMPTY : Bytes.wrap(value.toByteArray());
  }

  /** Returns a copy with another CLT, and with converted times of its leases. None is negative. */
  public DecodedExchange withTimes(LongUnaryOperator convert, long newCltt) {
    return new DecodedExchange(
        client,
        Math.max(0, newCltt),
        linkName,
        hasSubnet,
        subnet,
        linkAddress,
        relayed,
        relayData,
        relayIds,
        remoteIds,
        options,
        hardwareAddress,
        copy,
        relaysUnknown,
        hasOneLeasePerAddress,
        isCurrent,
        reportsConflicts,
        leases.stream().map(lease -> lease.withTimes(convert)).toList());
  }

  public long attributeBytes() {
    return BindingRecord.attributeBytes(
        relayData, options, hardwareAddress, BindingRecord.idBytes(relayIds, remoteIds));
  }

  public LinkHint hint(int source) {
    if (linkName.isEmpty() && !hasSubnet && linkAddress == null) {
      return LinkHint.NONE;
    }
    return new LinkHint(linkName, hasSubnet ? source : 0, hasSubnet ? subnet : 0, linkAddress);
  }
}
