package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Represents a valid LEASEQUERY message (RFC 5007 4.1.1).
 *
 * <p>Times are seconds since 2000, 0..4294967295 ({@code DhcpTime}).
 *
 * @param transactionId 0..0xffffff, unique among the outstanding queries of a connection
 * @param requestor the requestor's DUID, from the message's own CLIENTID option
 * @param key the query type and the value to search for
 * @param linkAddress {@code ::} for any link
 * @param requestedOptions the codes of the OROs inside and outside LQ_QUERY, in ascending order;
 *     never LQ_BASE_TIME, see {@code baseTimeRequested}
 * @param baseTimeRequested whether an ORO, inside or outside LQ_QUERY, lists LQ_BASE_TIME
 * @param startTime selects bindings changed at or after this time (RFC 7653 6.3.2)
 * @param endTime selects bindings changed at or before this time (RFC 7653 6.3.3)
 * @param vss the data of the VSS option, which selects a VPN (RFC 6607 3.3); empty for none
 */
public record LeaseQuery(
    int transactionId,
    Duid requestor,
    QueryKey key,
    Ipv6Address linkAddress,
    SortedSet<Integer> requestedOptions,
    boolean baseTimeRequested,
    OptionalLong startTime,
    OptionalLong endTime,
    Optional<Bytes> vss) {
  /** The largest transaction-id: 24 bits (RFC 8415 8). */
  public static final int TRANSACTION_ID_MAX = 0xff_ffff;

  private static final long TIME_MAX = 0xffff_ffffL;

  /**
   * Checks the ranges, copies the option codes and removes LQ_BASE_TIME from them.
   *
   * @throws IllegalArgumentException if a number is out of range, a query by link has no
   *     link-address, or the start time is after the end time
   */
  public LeaseQuery {
    if (transactionId < 0 || transactionId > TRANSACTION_ID_MAX) {
      throw new IllegalArgumentException(
          "invalid transaction-id " + transactionId + " (expected 0..16777215)");
    }
    if (key instanceof QueryKey.ByLink && linkAddress.isUnspecified()) {
      throw new IllegalArgumentException(
          "a query by link cannot use link-address :: (expected an address on the link)");
    }
    checkTime("start-time", startTime);
    checkTime("end-time", endTime);
    if (startTime.isPresent()
        && endTime.isPresent()
        && startTime.getAsLong() > endTime.getAsLong()) {
      throw new IllegalArgumentException(
          "start-time " + startTime.getAsLong() + " is later than end-time " + endTime.getAsLong());
    }
    TreeSet<Integer> codes = new TreeSet<>(requestedOptions);
    baseTimeRequested |= codes.remove(OptionCode.LQ_BASE_TIME);
    if (!codes.isEmpty() && (codes.first() < 0 || codes.last() > 0xffff)) {
      throw new IllegalArgumentException(
          "an option code in " + codes + " is out of range (expected 0..65535)");
    }
    requestedOptions = Collections.unmodifiableSortedSet(codes);
  }

  private static void checkTime(String name, OptionalLong time) {
    if (time.isPresent() && (time.getAsLong() < 0 || time.getAsLong() > TIME_MAX)) {
      throw new IllegalArgumentException(
          name + " " + time.getAsLong() + " is out of range (expected 0..4294967295)");
    }
  }

  /**
   * Creates a query on any link that requests no options.
   *
   * @throws IllegalArgumentException if the transaction-id is out of range, or the key is {@link
   *     QueryKey.ByLink}, which needs {@link #byLink}
   */
  public static LeaseQuery of(int transactionId, Duid requestor, QueryKey key) {
    return withoutOptions(transactionId, requestor, key, Ipv6Address.UNSPECIFIED);
  }

  /**
   * Creates a query for all bindings on a link that requests no options.
   *
   * @param linkAddress not {@code ::}
   * @throws IllegalArgumentException if a value is out of range
   */
  public static LeaseQuery byLink(int transactionId, Duid requestor, Ipv6Address linkAddress) {
    return withoutOptions(transactionId, requestor, new QueryKey.ByLink(), linkAddress);
  }

  private static LeaseQuery withoutOptions(
      int transactionId, Duid requestor, QueryKey key, Ipv6Address linkAddress) {
    return new LeaseQuery(
        transactionId,
        requestor,
        key,
        linkAddress,
        Collections.emptySortedSet(),
        false,
        OptionalLong.empty(),
        OptionalLong.empty(),
        Optional.empty());
  }

  /**
   * Returns a copy with that transaction-id.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  public LeaseQuery numbered(int id) {
    return new LeaseQuery(
        id,
        requestor,
        key,
        linkAddress,
        requestedOptions,
        baseTimeRequested,
        startTime,
        endTime,
        vss);
  }

  /** Returns a copy for the VPN that the VSS option data identifies (RFC 6607 3.2). */
  public LeaseQuery within(Bytes vpn) {
    return new LeaseQuery(
        transactionId,
        requestor,
        key,
        linkAddress,
        requestedOptions,
        baseTimeRequested,
        startTime,
        endTime,
        Optional.of(vpn));
  }

  /** Returns a copy that is limited to a link. */
  public LeaseQuery onLink(Ipv6Address address) {
    return new LeaseQuery(
        transactionId,
        requestor,
        key,
        address,
        requestedOptions,
        baseTimeRequested,
        startTime,
        endTime,
        vss);
  }

  /** Returns a copy that requests those options. Code 100 requests base-time. */
  public LeaseQuery requesting(Collection<Integer> codes) {
    return new LeaseQuery(
        transactionId,
        requestor,
        key,
        linkAddress,
        new TreeSet<>(codes),
        baseTimeRequested,
        startTime,
        endTime,
        vss);
  }

  /** Returns a copy that is limited to bindings changed in the time range, both ends included. */
  public LeaseQuery changedWithin(OptionalLong start, OptionalLong end) {
    return new LeaseQuery(
        transactionId,
        requestor,
        key,
        linkAddress,
        requestedOptions,
        baseTimeRequested,
        start,
        end,
        vss);
  }

  /** Returns a copy that does not request relay data. */
  public LeaseQuery withoutRelayData() {
    TreeSet<Integer> codes = new TreeSet<>(requestedOptions);
    codes.remove(OptionCode.LQ_RELAY_DATA);
    return requesting(codes);
  }

  /** Returns the query type. */
  public QueryType type() {
    return key.type();
  }

  /** Returns the type and value in command-line form, such as {@code relay 0003...}. */
  public String words() {
    String value = key.text();
    return key.word() + " " + (value.isEmpty() ? linkAddress.toString() : value);
  }

  /** Returns true if relay data is requested (S-56). */
  public boolean wantsRelayData() {
    return requestedOptions.contains(OptionCode.LQ_RELAY_DATA);
  }
}
