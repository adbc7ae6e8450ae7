package bindery.kea.lease;

import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.LeaseKey.Kind;
import bindery.model.UpdateLimits;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds one Kea lease, parsed from CSV or JSON, and converts it to a feed exchange.
 *
 * <p>State 0 or 4 with a non-zero valid lifetime means that the lease is held; anything else ends
 * it. A declined lease, or an ended lease without a client, ends the address for any holder,
 * because its DUID does not identify a client.
 *
 * @param state 0 held, 1 declined, 2 expired, 3 released, 4 registered by the client (RFC 9686)
 * @param valid seconds from {@code cltt}; {@code 0xffffffff} is infinite
 * @param preferred like {@code valid}
 * @param cltt seconds since 1970
 * @param iaid 32 bits, signed or unsigned, because the SQL backends store it signed
 * @param duid in Kea's notation
 * @param hardwareAddress in Kea's notation; see {@link KeaHardwareAddress}
 * @param relays from the user context
 */
public record KeaLease(
    LeaseKey key,
    int state,
    long valid,
    long preferred,
    long cltt,
    long subnetId,
    long iaid,
    long poolId,
    String duid,
    String hardwareAddress,
    String hostname,
    RelaySupplier relays) {
  public static final int STATE_HELD = 0;
  static final int STATE_DECLINED = 1;
  public static final int STATE_EXPIRED = 2;
  static final int STATE_RELEASED = 3;
  public static final int STATE_REGISTERED = 4;

  // Kea's DUID for "no client": the first form up to 2.2.0, the second in newer versions.
  private static final Set<String> NO_CLIENT = Set.of("00", "00:00:00");

  @FunctionalInterface
  public interface RelaySupplier {
    /**
     * Returns the relays, outermost first; empty for a direct exchange or if Kea does not store
     * them.
     *
     * @throws MalformedLeaseException if they do not match the format in {@link RelayInfoParser}
     */
    List<RelayHop> read() throws MalformedLeaseException;

    /**
     * Returns whether binding variables make the relays differ from Kea's relay data. Only leases
     * from JSON report this.
     */
    default boolean areChangedByVariables() throws MalformedLeaseException {
      return false;
    }
  }

  /**
   * Computes the CLT as the expiry time minus the valid lifetime. Kea counts an infinite lifetime
   * as 4294967295 s, but for that case the SQL backends store the CLT itself as the expiry time.
   *
   * @param name the field name of the valid lifetime, for messages
   * @throws MalformedLeaseException if the CLT would be negative
   */
  public static long cltt(long expire, long valid, String name) throws MalformedLeaseException {
    if (expire >= valid) {
      return expire - valid;
    }
    if (valid == DhcpTime.INFINITY) {
      return expire;
    }
    throw new MalformedLeaseException(
        "expire is " + expire + " (expected at least " + name + ", " + valid + ")");
  }

  /** Returns whether a client holds the lease at {@code now}, in seconds since 1970. */
  public boolean isActive(long now) {
    return isHeld() && (valid == DhcpTime.INFINITY || cltt + valid >= now);
  }

  /**
   * Returns whether Kea ended the lease only because its own clock showed the expiry time. A lease
   * that was released before has no lifetime.
   */
  public boolean isReclaimed() {
    return state == STATE_EXPIRED && valid > 0;
  }

  /** Returns whether the lease has ended and no longer names its client. */
  public boolean endsAnyClient() {
    return state == STATE_DECLINED || (!isHeld() && NO_CLIENT.contains(duid));
  }

  /** Returns whether Kea has the lease assigned to a client, whatever its expiry time is. */
  public boolean isHeld() {
    return (state == STATE_HELD || state == STATE_REGISTERED) && valid > 0;
  }

  /**
   * Converts the lease to an exchange. Kea does not report the source address of the relayed
   * packet, so the outermost link-address is used instead (T-10).
   */
  public Exchange toExchange() throws MalformedLeaseException {
    return toExchange(false);
  }

  /** Like {@link #toExchange()}, and states whether Kea has no later version of the lease. */
  public Exchange toExchange(boolean isCurrent) throws MalformedLeaseException {
    if (endsAnyClient()) {
      return exchangeWithoutClient()
          .setCurrent(isCurrent)
          .addLeases(endUpdate(EndReason.DECLINED, state == STATE_DECLINED))
          .build();
    }
    // Kea 2.2 grants leases to a client whose DUID is 00:00:00, so a held lease keeps that client.
    return exchangeWithClient()
        .setCurrent(isCurrent)
        .addLeases(isHeld() ? putUpdate() : endUpdate())
        .build();
  }

  /**
   * Returns one exchange that grants both leases. Returns null unless they are from the same
   * exchange, and the cluster would reject or warn about neither without the other.
   *
   * @param other another lease with the same relays
   */
  public @Nullable Exchange toExchangeWith(KeaLease other, boolean isCurrent)
      throws MalformedLeaseException {
    boolean isSameExchange =
        cltt == other.cltt
            && subnetId == other.subnetId
            && duid.equals(other.duid)
            && hardwareAddress.equals(other.hardwareAddress);
    return isSameExchange && isOrdinaryGrant() && other.isOrdinaryGrant()
        ? exchangeWithClient()
            .setCurrent(isCurrent)
            .addLeases(putUpdate())
            .addLeases(other.putUpdate())
            .build()
        : null;
  }

  private boolean isOrdinaryGrant() {
    Ipv6Address address = key.prefix().address();
    return isHeld()
        && !address.isUnspecified()
        && !address.isMulticast()
        && hostname.getBytes(StandardCharsets.UTF_8).length <= UpdateLimits.HOSTNAME_BYTES_MAX;
  }

  /** Returns an exchange that ends the lease, whatever its state. */
  public Exchange toRemoval() throws MalformedLeaseException {
    if (NO_CLIENT.contains(duid)) {
      return toExchange();
    }
    return exchangeWithoutClient()
        .setClient(parseDuid())
        .addLeases(endUpdate(EndReason.REMOVED, false))
        .build();
  }

  private Exchange.Builder exchangeWithoutClient() {
    return Exchange.newBuilder().setCltt(cltt).setSubnetId(subnetId);
  }

  private Exchange.Builder exchangeWithClient() throws MalformedLeaseException {
    // Relays first: a damaged row must fail as malformed, not as an invalid client.
    List<RelayHop> hops = relays.read();
    ByteString client = parseDuid();
    // Kea keeps its relay data after a direct exchange, and drops it when it reclaims a lease.
    return exchangeWithoutClient()
        .addAllRelays(hops)
        .setRelaysUnknown(hops.isEmpty())
        .setOneLeasePerAddress(true)
        .setClient(client)
        .setHardwareAddress(KeaHardwareAddress.parse(hardwareAddress, client, hops));
  }

  private LeaseUpdate.Builder leaseUpdate() {
    return LeaseUpdate.newBuilder()
        .setKind(key.kind() == Kind.PREFIX ? LeaseKind.PREFIX : LeaseKind.ADDRESS)
        .setAddress(UnsafeByteOperations.unsafeWrap(key.prefix().address().toArray()))
        .setPrefixLength(key.prefix().length())
        .setIaid((int) iaid)
        .setPoolId(poolId);
  }

  private LeaseUpdate.Builder putUpdate() {
    return leaseUpdate()
        .setOperation(Operation.PUT)
        .setValid((int) valid)
        .setPreferred((int) Math.min(preferred, valid)) // Kea accepts preferred > valid
        .setRegistered(state == STATE_REGISTERED && key.kind() == Kind.ADDRESS)
        .setHostname(hostname);
  }

  // Only Kea 3 with lease affinity marks a release. Otherwise it looks like a deletion, and is
  // later reclaimed like an expiry.
  private LeaseUpdate.Builder endUpdate() {
    return endUpdate(
        state == STATE_EXPIRED ? EndReason.EXPIRED : EndReason.RELEASED, state == STATE_RELEASED);
  }

  private LeaseUpdate.Builder endUpdate(EndReason reason, boolean isCertain) {
    return leaseUpdate()
        .setOperation(Operation.END)
        .setEndReason(reason)
        .setEndReasonAssumed(!isCertain);
  }

  private ByteString parseDuid() throws MalformedLeaseException {
    try {
      Bytes bytes = Bytes.parse(duid);
      if (bytes.isEmpty()) { // Kea never writes an empty DUID, so the row is damaged
        throw new MalformedLeaseException("duid is empty (expected a DUID in hexadecimal)");
      }
      if (!Duid.isValidSize(bytes.size())) {
        throw new InvalidClientException(bytes.size());
      }
      return UnsafeByteOperations.unsafeWrap(bytes.toArray());
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException("duid: " + e.getMessage(), e);
    }
  }
}
