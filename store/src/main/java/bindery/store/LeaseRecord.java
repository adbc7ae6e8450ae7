package bindery.store;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.store.ToldExchange.ToldLease;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Everything held about one lease of a binding. Instants are seconds since 2000; one that never
 * comes is {@link Long#MAX_VALUE}.
 *
 * @param key the address or prefix
 * @param iaid of the IA it was granted in
 * @param granted the instant the lifetimes run from
 * @param preferredEnd brought down to {@code validEnd} if above
 * @param validEnd the lease is live before this instant, and ended at it
 * @param cltt the client's exchange that told of it last
 * @param hint what was last said of the link
 * @param feeder id of the feeder that made the last change
 * @param sequence of that change
 * @param holders the sources that hold it, by ascending id
 * @param options inside the IA Address or IA Prefix option, whole, at most {@value #OPTIONS_MAX}
 *     octets
 * @param poolId the server's pool, unsigned; 0 if not told
 * @param hostname at most 255 octets of UTF-8; empty if not told
 * @param since the first known time at which this client held it at this place; equal to {@code
 *     cltt} below {@link Schema#LEVEL_OF_HISTORY}
 */
record LeaseRecord(
    LeaseKey key,
    int iaid,
    long granted,
    long preferredEnd,
    long validEnd,
    long cltt,
    LinkHint hint,
    int feeder,
    long sequence,
    List<HoldingSource> holders,
    Bytes options,
    long poolId,
    String hostname,
    long since) {
  /** The most octets of {@code options}. */
  static final int OPTIONS_MAX = LeaseKey.OPTIONS_SIZE_MAX;

  /** The most octets of {@code hostname}. */
  static final int HOSTNAME_MAX = UpdateLimits.HOSTNAME_BYTES_MAX;

  /** The most octets that a holder takes in a binding's row. */
  static final long HOLDER_BYTES = 15;

  // Option, numbers and lengths in a binding's row, and what a character takes.
  private static final int BYTES = 140;
  private static final int CHARACTER_BYTES = 3;

  /** Brings the preferred end down and copies the list. */
  LeaseRecord {
    preferredEnd = Math.min(preferredEnd, validEnd);
    holders = List.copyOf(holders);
    if (options.size() > OPTIONS_MAX) {
      throw new IllegalArgumentException(
          options.size() + " octets of options inside a lease (expected <= " + OPTIONS_MAX + ")");
    }
  }

  /**
   * A lease of these instants. Whoever makes one anew makes it by this, as the constructor takes
   * four numbers of one type in a row.
   */
  static LeaseRecord of(
      LeaseKey key,
      int iaid,
      LeaseTimes times,
      LinkHint hint,
      int feeder,
      long sequence,
      List<HoldingSource> holders,
      Bytes options,
      long poolId,
      String hostname) {
    return new LeaseRecord(
        key,
        iaid,
        times.granted,
        times.preferredEnd,
        times.validEnd,
        times.cltt,
        hint,
        feeder,
        sequence,
        holders,
        options,
        poolId,
        hostname,
        times.since);
  }

  /**
   * What an exchange says of a lease that it puts.
   *
   * @param teller who makes the change
   */
  static LeaseRecord told(
      ToldLease lease,
      LeaseTimes times,
      LinkHint hint,
      Teller teller,
      List<HoldingSource> holders) {
    return of(
        lease.key(),
        lease.iaid(),
        times,
        hint,
        teller.feeder(),
        teller.sequence(),
        holders,
        lease.options(),
        lease.poolId(),
        lease.hostname());
  }

  /**
   * Writes every field, for {@link ContentHash}: in whatever format its row is. A field that is
   * added is written only where it is set, so that members of two versions agree on rows without
   * it.
   */
  void tell(RowEncoder out) {
    out.u8(key.kind().code()).u8(key.prefix().length()).address(key.prefix().address());
    out.u32(iaid).u64(granted).u64(preferredEnd).u64(validEnd).u64(cltt);
    out.counted(hint.name().getBytes(StandardCharsets.UTF_8));
    out.u32(hint.source()).u64(hint.subnet());
    Ipv6Address linkAddress = hint.linkAddress();
    out.u8(linkAddress == null ? 0 : 1);
    out.address(linkAddress == null ? Ipv6Address.UNSPECIFIED : linkAddress);
    out.u32(feeder).u64(sequence);
    out.varint(holders.size());
    for (HoldingSource holder : holders) {
      out.u32(holder.source()).u64(holder.generation());
    }
    out.counted(options).u64(poolId).counted(hostname.getBytes(StandardCharsets.UTF_8));
    if (since != cltt) {
      out.u64(since);
    }
  }

  /** The same with other holders. */
  LeaseRecord withHolders(List<HoldingSource> changed) {
    return with(changed, sequence, since);
  }

  /** Returns the same lease with another start of its period. */
  LeaseRecord withSince(long start) {
    return start == since ? this : with(holders, sequence, start);
  }

  /** Returns true if the other lease differs at most in its holders, sequence and period. */
  boolean hasSameContent(LeaseRecord other) {
    return cltt == other.cltt && with(other.holders, other.sequence, other.since).equals(other);
  }

  private LeaseRecord with(List<HoldingSource> newHolders, long newSequence, long newSince) {
    return new LeaseRecord(
        key,
        iaid,
        granted,
        preferredEnd,
        validEnd,
        cltt,
        hint,
        feeder,
        newSequence,
        newHolders,
        options,
        poolId,
        hostname,
        newSince);
  }

  /** The most octets that it takes in a binding's row. */
  long bytes() {
    return bytes(options, hostname, hint.name(), holders.size());
  }

  /** The most octets that a lease with those things takes in a binding's row. */
  static long bytes(Bytes options, String hostname, String linkName, int holders) {
    return BYTES
        + options.size()
        + CHARACTER_BYTES * (long) (hostname.length() + linkName.length())
        + HOLDER_BYTES * holders;
  }

  /** Whether it is live at that instant. */
  boolean isLive(long now) {
    return validEnd > now;
  }
}
