package bindery.feed.item;

import bindery.log.v1.Lease;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.LeaseKey.Kind;
import bindery.model.UpdateLimits;
import bindery.util.Plural;
import bindery.v1.LeaseUpdate;
import bindery.v1.RejectReason;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Validates one lease update of an exchange and converts it to its Raft log form. */
final class LeaseMapper {
  /** Applies to the options inside an IA Address or IA Prefix option. */
  static final int OPTIONS_BYTES_MAX = LeaseKey.OPTIONS_SIZE_MAX;

  private LeaseMapper() {}

  /**
   * Maps one lease.
   *
   * @param cltt the default grant time
   * @param seen the exchange's earlier leases; this one is added
   * @param ignored receives a host name that is too long to store
   */
  static Lease map(LeaseUpdate update, long cltt, Set<LeaseKey> seen, IgnoredParts ignored)
      throws InvalidItemException {
    LeaseKey key = key(update);
    if (!seen.add(key)) {
      throw new InvalidItemException(
          RejectReason.BAD_ADDRESS, key + " appears twice in the exchange (expected once)");
    }
    Lease.Builder lease =
        Lease.newBuilder()
            .setKind(key.kind().code())
            .setAddress(update.getAddress())
            .setPrefixLength(key.prefix().length())
            .setIaid(update.getIaid());
    long granted = update.getGranted() == 0 ? cltt : update.getGranted();
    if (!TimestampRange.contains(granted)) {
      throw TimestampRange.outOfRange(granted, key + " granted");
    }
    lease.setGranted(granted);
    if (update.hasExpectedVersion()) {
      lease.setExpectedVersion(update.getExpectedVersion());
    }
    switch (update.getOperation()) {
      case PUT -> put(update, key, lease).setHostname(hostname(update, ignored));
      case END ->
          lease
              .setOperation(Lease.Operation.END)
              .setEndReason(endReason(update, key))
              .setEndReasonAssumed(update.getEndReasonAssumed())
              .setEndedAt(
                  update.getEndedAt() == 0
                      ? 0
                      : TimestampRange.check(update.getEndedAt(), "ended_at"));
      case SEEN -> lease.setOperation(Lease.Operation.SEEN);
      case OPERATION_UNSPECIFIED, UNRECOGNIZED ->
          throw malformed(
              key
                  + ": invalid operation "
                  + update.getOperationValue()
                  + " (expected PUT, END or SEEN)");
    }
    return lease.build();
  }

  private static LeaseKey key(LeaseUpdate update) throws InvalidItemException {
    int size = update.getAddress().size();
    if (size != Ipv6Address.SIZE) {
      throw new InvalidItemException(
          RejectReason.BAD_ADDRESS,
          "the lease address is " + Plural.of(size, "octet") + " long (expected 16)");
    }
    Ipv6Address address = Ipv6Address.of(update.getAddress().toByteArray(), 0);
    if (address.isUnspecified() || address.isMulticast()) {
      throw new InvalidItemException(
          RejectReason.BAD_ADDRESS,
          "invalid lease address " + address + " (expected a unicast address or prefix)");
    }
    int length = update.getPrefixLength();
    return switch (update.getKind()) {
      case ADDRESS -> {
        if (length != 0 && length != 128) {
          throw badPrefix(
              "address " + address + " has prefix length " + length + " (expected 128 or unset)");
        }
        yield LeaseKey.ofAddress(address);
      }
      case PREFIX -> {
        if (length < 1 || length > 128) {
          throw badPrefix(
              "prefix " + address + " has prefix length " + length + " (expected 1..128)");
        }
        if (!address.masked(length).equals(address)) {
          throw badPrefix(
              address
                  + "/"
                  + length
                  + " has bits set beyond its prefix length (expected "
                  + address.masked(length)
                  + "/"
                  + length
                  + ")");
        }
        yield new LeaseKey(Kind.PREFIX, new Ipv6Prefix(address, length));
      }
      case LEASE_KIND_UNSPECIFIED, UNRECOGNIZED ->
          throw malformed(
              address
                  + ": invalid lease kind "
                  + update.getKindValue()
                  + " (expected ADDRESS or PREFIX)");
    };
  }

  private static Lease.Builder put(LeaseUpdate update, LeaseKey key, Lease.Builder lease)
      throws InvalidItemException {
    if (update.getValid() == 0) {
      throw new InvalidItemException(
          RejectReason.BAD_LIFETIME,
          key + ": the valid lifetime of a PUT is 0 (expected at least 1; use END to end a lease)");
    }
    if (Integer.compareUnsigned(update.getPreferred(), update.getValid()) > 0) {
      throw new InvalidItemException(
          RejectReason.BAD_LIFETIME,
          key
              + ": the preferred lifetime is "
              + Integer.toUnsignedString(update.getPreferred())
              + " (expected at most the valid lifetime, "
              + Integer.toUnsignedString(update.getValid())
              + ")");
    }
    if (update.getRegistered() && key.kind() == Kind.PREFIX) {
      throw malformed(key + ": a prefix cannot be registered (expected an address)");
    }
    if (update.getOptions().size() > OPTIONS_BYTES_MAX) {
      throw new InvalidItemException(
          RejectReason.BAD_OPTIONS,
          key
              + ": the options are "
              + update.getOptions().size()
              + " octets long (expected at most "
              + OPTIONS_BYTES_MAX
              + ")");
    }
    if (!update.getOptions().isEmpty()) { // most have none, and formatting the key is expensive
      OptionBlock.parse(update.getOptions(), RejectReason.BAD_OPTIONS, key + " options");
    }
    return lease
        .setOperation(Lease.Operation.PUT)
        .setPreferred(update.getPreferred())
        .setValid(update.getValid())
        .setOptions(update.getOptions())
        .setPoolId(update.getPoolId())
        .setRegistered(update.getRegistered());
  }

  // A host name can exceed the limit because Kea writes four characters for each unprintable octet.
  private static String hostname(LeaseUpdate update, IgnoredParts ignored) {
    int size = update.getHostname().getBytes(StandardCharsets.UTF_8).length;
    if (size <= UpdateLimits.HOSTNAME_BYTES_MAX) {
      return update.getHostname();
    }
    ignored.add(
        RejectReason.MALFORMED_ITEM,
        "the hostname is "
            + size
            + " octets long (expected at most "
            + UpdateLimits.HOSTNAME_BYTES_MAX
            + "); the hostname is dropped");
    return "";
  }

  private static Lease.EndReason endReason(LeaseUpdate update, LeaseKey key)
      throws InvalidItemException {
    return switch (update.getEndReason()) {
      case END_REASON_UNSPECIFIED, RELEASED -> Lease.EndReason.RELEASED;
      case DECLINED -> Lease.EndReason.DECLINED;
      case EXPIRED -> Lease.EndReason.EXPIRED;
      case REMOVED -> Lease.EndReason.REMOVED;
      case UNRECOGNIZED ->
          throw malformed(
              key
                  + ": invalid end reason "
                  + update.getEndReasonValue()
                  + " (expected RELEASED, DECLINED, EXPIRED or REMOVED)");
    };
  }

  private static InvalidItemException badPrefix(String message) {
    return new InvalidItemException(RejectReason.BAD_PREFIX, message);
  }

  private static InvalidItemException malformed(String message) {
    return new InvalidItemException(RejectReason.MALFORMED_ITEM, message);
  }
}
