package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.model.ItemOrigin;
import bindery.store.model.LeaseTimes;
import bindery.store.model.LinkHint;
import bindery.store.row.DecodedExchange.DecodedLease;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Holds the complete stored state of one lease in a binding. Times are seconds since 2000; {@link
 * Long#MAX_VALUE} means never.
 *
 * @param granted the time from which the lifetimes count
 * @param preferredEnd capped at {@code validEnd}
 * @param validEnd the lease is live before this time
 * @param cltt the time of the client's last exchange about it
 * @param hint the last reported link information
 * @param feeder id of the feeder that made the last change
 * @param sequence sequence number of that change
 * @param sources the sources that hold it, by ascending id
 * @param options the encoded options inside the IA Address or IA Prefix option, at most {@value
 *     #OPTIONS_MAX} octets
 * @param since the first known time at which this client held it at this location
 * @param isLineAssumed true if no exchange since then had relay data, so that the binding's line is
 *     only the client's last known one
 * @param isEndDisputed true if a server and the cluster have disagreed about its end or its holder
 *     since the CLT
 * @param isOlderAtServer true if it is on hold although its server has reported it, in an older
 *     version
 */
public record LeaseRecord(
    LeaseKey key,
    int iaid,
    long granted,
    long preferredEnd,
    long validEnd,
    long cltt,
    LinkHint hint,
    int feeder,
    long sequence,
    List<LeaseSource> sources,
    Bytes options,
    LeaseDescription description,
    long since,
    boolean isLineAssumed,
    boolean isEndDisputed,
    boolean isOlderAtServer) {
  static final int OPTIONS_MAX = LeaseKey.OPTIONS_SIZE_MAX;

  /** An upper bound for the size of one source in a binding's row. */
  public static final long SOURCE_BYTES = 15;

  // Upper bounds for a lease's option, numbers and lengths in the row; and for one character.
  private static final int FIXED_BYTES = 140;
  private static final int CHARACTER_BYTES = 3;

  public LeaseRecord {
    preferredEnd = Math.min(preferredEnd, validEnd);
    sources = List.copyOf(sources);
    if (options.size() > OPTIONS_MAX) {
      throw new IllegalArgumentException(
          "lease options too long: %s octets (expected at most %s)"
              .formatted(options.size(), OPTIONS_MAX));
    }
  }

  /**
   * Creates a lease with named times. Prefer this to the constructor, whose four consecutive times
   * are easy to swap.
   */
  static LeaseRecord of(
      LeaseKey key,
      int iaid,
      LeaseTimes times,
      LinkHint hint,
      int feeder,
      long sequence,
      List<LeaseSource> sources,
      Bytes options,
      LeaseDescription description) {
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
        sources,
        options,
        description,
        times.since,
        false,
        false,
        false);
  }

  public static LeaseRecord fromUpdate(
      DecodedLease lease,
      LeaseTimes times,
      LinkHint hint,
      ItemOrigin origin,
      List<LeaseSource> sources) {
    return of(
        lease.key(),
        lease.iaid(),
        times,
        hint,
        origin.feeder(),
        origin.sequence(),
        sources,
        lease.options(),
        lease.description());
  }

  /**
   * Writes every field for {@code ContentHasher}, independently of the row format. A newly added
   * field must be written only when set, so that members of different versions agree on rows
   * without it.
   */
  public void writeForHash(RowEncoder out) {
    out.u8(key.kind().code()).u8(key.prefix().length()).address(key.prefix().address());
    out.u32(iaid).u64(granted).u64(preferredEnd).u64(validEnd).u64(cltt);
    out.lengthPrefixed(hint.name().getBytes(StandardCharsets.UTF_8));
    out.u32(hint.source()).u64(hint.subnet());
    Ipv6Address linkAddress = hint.linkAddress();
    out.u8(linkAddress == null ? 0 : 1);
    out.address(linkAddress == null ? Ipv6Address.UNSPECIFIED : linkAddress);
    out.u32(feeder).u64(sequence);
    out.varint(sources.size());
    for (LeaseSource source : sources) {
      out.u32(source.id()).u64(source.generation());
    }
    out.lengthPrefixed(options);
    description.writeForHash(out);
    if (since != cltt) {
      out.u64(since);
    }
    if (isLineAssumed) {
      out.u8(1);
    }
    if (isEndDisputed) {
      out.u8(2);
    }
    if (isOlderAtServer) {
      out.u8(3);
    }
  }

  public LeaseRecord withSources(List<LeaseSource> changed) {
    return with(changed, since, isLineAssumed, isEndDisputed, isOlderAtServer);
  }

  public LeaseRecord withSince(long start) {
    return start == since
        ? this
        : with(sources, start, isLineAssumed, isEndDisputed, isOlderAtServer);
  }

  public LeaseRecord withLineAssumed(boolean isAssumed) {
    return isAssumed == isLineAssumed
        ? this
        : with(sources, since, isAssumed, isEndDisputed, isOlderAtServer);
  }

  public LeaseRecord withEndDisputed(boolean isDisputed) {
    return isDisputed == isEndDisputed
        ? this
        : with(sources, since, isLineAssumed, isDisputed, isOlderAtServer);
  }

  public LeaseRecord withOlderAtServer(boolean isOlder) {
    return isOlder == isOlderAtServer
        ? this
        : with(sources, since, isLineAssumed, isEndDisputed, isOlder);
  }

  /** Moves the server's times. The start of the period is in cluster time already. */
  public LeaseRecord shiftedBy(long seconds) {
    if (seconds == 0) {
      return this;
    }
    return new LeaseRecord(
        key,
        iaid,
        granted + seconds,
        preferredEnd == Long.MAX_VALUE ? preferredEnd : preferredEnd + seconds,
        validEnd == Long.MAX_VALUE ? validEnd : validEnd + seconds,
        cltt + seconds,
        hint,
        feeder,
        sequence,
        sources,
        options,
        description,
        since,
        isLineAssumed,
        isEndDisputed,
        isOlderAtServer);
  }

  /**
   * Compares all fields except {@code sources}, {@code sequence} and {@code since}. A resync does
   * so for every lease, and the generated {@code equals} is slow without the C2 compiler.
   */
  public boolean hasSameContent(LeaseRecord other) {
    return cltt == other.cltt
        && key.equals(other.key)
        && iaid == other.iaid
        && granted == other.granted
        && preferredEnd == other.preferredEnd
        && validEnd == other.validEnd
        && hint.equals(other.hint)
        && feeder == other.feeder
        && options.equals(other.options)
        && description.equals(other.description)
        && isLineAssumed == other.isLineAssumed
        && isEndDisputed == other.isEndDisputed
        && isOlderAtServer == other.isOlderAtServer;
  }

  private LeaseRecord with(
      List<LeaseSource> newSources,
      long newSince,
      boolean isAssumed,
      boolean isDisputed,
      boolean isOlder) {
    return new LeaseRecord(
        key,
        iaid,
        granted,
        preferredEnd,
        validEnd,
        cltt,
        hint,
        feeder,
        sequence,
        newSources,
        options,
        description,
        newSince,
        isAssumed,
        isDisputed,
        isOlder);
  }

  public long maxEncodedSize() {
    return maxEncodedSize(options, description, hint.name(), sources.size());
  }

  public static long maxEncodedSize(
      Bytes options, LeaseDescription description, String linkName, int sources) {
    return FIXED_BYTES
        + options.size()
        + CHARACTER_BYTES * (long) (description.textLength() + linkName.length())
        + SOURCE_BYTES * sources;
  }

  public boolean hasSource(int source) {
    return LeaseSource.contains(sources, source);
  }

  /** Returns the lowest id of the sources that hold it; 0 if none does. */
  public int firstSource() {
    return sources.isEmpty() ? 0 : sources.get(0).id();
  }

  /** Returns the id of the source that holds it; 0 if several do. */
  public int onlySource() {
    return sources.size() == 1 ? firstSource() : 0;
  }

  /**
   * Returns true if the lease has a period that is not in the history yet. It has none if it
   * expired at or before {@code since}: it was never valid at this location, or its expiry is
   * recorded.
   */
  public boolean hasOpenPeriod(long now) {
    return since < validEnd || isLive(now);
  }

  public boolean isLive(long now) {
    return validEnd > now;
  }
}
