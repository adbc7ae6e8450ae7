package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.util.Plural;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the pre-encoded CLIENT_DATA options at the start of a binding's row and copies them into
 * leasequery answers, converting the stored end times to remaining lifetimes.
 *
 * <pre>
 * client-data = format(1)=01 flags(1)            ; 01: wide ends follow the leases
 *                                                ; 02: registered addresses
 *                                                ; 04: the bookkeeping has the relay data
 *                                                ; 08: a lease was granted after the CLT
 *               clt(8) last-change(8)            ; signed
 *               earliest-end(8)                  ; 7fffffffffffffff if no lease expires
 *               client-size(1) leases(2) leases-size(4) relay-data-size(2) options-size(2)
 *               head *lease *wide-end relay-data options
 * head        = CLIENTID option, CLT_TIME option with the value 0
 * lease       = IAADDR or IAPREFIX option, by ascending kind, address and length; its two lifetime
 *               fields hold absolute end times, ffffffff for never; both are 0 with wide ends
 * wide-end    = preferred-end(8) valid-end(8)    ; signed, 7fffffffffffffff never; one per lease
 * </pre>
 *
 * <p>Wide ends are used if a finite end lies outside 0..fffffffe. The preferred end is never after
 * the valid end. The same bytes are the whole value in the {@code relay} column family. Example:
 * address 2001:db8::1 of client 00:03:00:01:0a:0b:0c:0d:0e:0f, CLT 256, last change 257, preferred
 * until 512, valid until 768:
 *
 * <pre>
 * 01 00 0000000000000100 0000000000000101 0000000000000300 0a 0001 0000001c 0000 0000
 * 0001 000a 000300010a0b0c0d0e0f  002e 0004 00000000
 * 0005 0018 20010db8000000000000000000000001 00000200 00000300
 * </pre>
 *
 * <p>This is a view over its cursor's buffer, valid until the cursor moves. Not thread-safe.
 * Copying allocates nothing. Times are seconds since 2000 ({@link DhcpTime}). A corrupt row causes
 * a {@link StoreException}.
 */
public final class EncodedClientData {
  static final int WIDE = 0x01;
  static final int REGISTERED = 0x02;
  static final int DIRECT = 0x04;
  static final int GRANT_AFTER_CLT = 0x08;

  static final int HEADER_SIZE = 37;

  private static final int FORMAT_FIRST = 1;
  private static final int CLTT = 2;
  private static final int LAST_CHANGE = 10;
  private static final int EARLIEST_END = 18;
  private static final int CLIENT_SIZE = 26;
  private static final int LEASES = 27;
  private static final int LEASES_SIZE = 29;
  private static final int RELAY_DATA_SIZE = 33;
  private static final int OPTIONS_SIZE = 35;

  private static final int OPTION_HEADER = 4;
  private static final int CLT_TIME_OPTION = 8;
  private static final int WIDE_SIZE = 16;

  // Offsets from the start of an option to its preferred lifetime, which the valid one follows.
  private static final int ADDRESS_LIFETIMES = 20;
  private static final int PREFIX_LIFETIMES = 4;
  private static final int PREFIX_OFFSET = 13;
  private static final int ADDRESS_OPTION_MIN = 28;
  private static final int PREFIX_OPTION_MIN = 29;

  private byte[] buffer = new byte[0];
  private int offset;
  private int size;
  private int rowEnd;
  private int headSize;
  private int leasesFrom;
  private int leasesEnd;
  private boolean wide;

  // The first lease that copyLeases has not processed.
  private int position;
  private int index;

  /** Points this view at a new encoding of the binding. */
  public void wrap(BindingRecord binding) {
    byte[] row = BindingCodec.encodeClientData(binding, Schema.ROW_FORMAT_NEWEST);
    wrap(row, 0, row.length);
  }

  /**
   * Points this view at the client data that starts at the given offset.
   *
   * @throws StoreException if it is invalid or longer than {@code available}
   */
  public void wrap(byte[] row, int from, int available) {
    buffer = row;
    offset = from;
    rowEnd = from + available;
    if (available > 0 && row[from] > Schema.ROW_FORMAT_NEWEST) {
      throw new StoreException(
          String.format(
              "stored client data has format %s, but this version of Bindery reads only formats up"
                  + " to %s; install the newer version that wrote it",
              row[from], Schema.ROW_FORMAT_NEWEST));
    }
    if (available < HEADER_SIZE || row[from] < FORMAT_FIRST) {
      throw corrupt(available, "a row of format " + FORMAT_FIRST + " or above");
    }
    int clientSize = row[from + CLIENT_SIZE] & 0xff;
    long leasesSize = BigEndian.getUnsignedInt(row, from + LEASES_SIZE);
    wide = (row[from + 1] & WIDE) != 0;
    headSize = OPTION_HEADER + clientSize + CLT_TIME_OPTION;
    long total =
        HEADER_SIZE
            + headSize
            + leasesSize
            + (wide ? (long) WIDE_SIZE * leaseCount() : 0)
            + relayDataSize()
            + optionsSize();
    if (total > available || !Duid.isValidSize(clientSize)) {
      throw corrupt(available, total + " bytes with a client DUID of length " + clientSize);
    }
    size = (int) total;
    leasesFrom = from + HEADER_SIZE + headSize;
    leasesEnd = leasesFrom + (int) leasesSize;
    rewind();
  }

  private StoreException corrupt(int available, String expected) {
    int format = available > 0 ? buffer[offset] & 0xff : 0;
    return new StoreDamagedException(
        "corrupt client data in the store: %s in format %s (expected %s)"
            .formatted(Plural.of(available, "byte"), format, expected));
  }

  int size() {
    return size;
  }

  /** Returns the number of leases, including expired ones. */
  public int leaseCount() {
    return BigEndian.getUnsignedShort(buffer, offset + LEASES);
  }

  /** Returns true if the leases are registered addresses, which leasequery omits. */
  public boolean isRegistered() {
    return (buffer[offset + 1] & REGISTERED) != 0;
  }

  boolean isDirect() {
    return (buffer[offset + 1] & DIRECT) != 0;
  }

  boolean hasGrantAfterClt() {
    return (buffer[offset + 1] & GRANT_AFTER_CLT) != 0;
  }

  boolean isWide() {
    return wide;
  }

  /** Returns true for a whole {@code binding} row, and false for the copy in the relay index. */
  public boolean hasBookkeeping() {
    return offset + size < rowEnd;
  }

  RowDecoder bookkeepingReader() {
    return new RowDecoder("binding row", buffer, offset + size, rowEnd);
  }

  RowDecoder leaseReader(byte[] row) {
    return new RowDecoder("leases in stored client data", row, leasesFrom, leasesEnd);
  }

  RowDecoder wideReader(byte[] row) {
    return new RowDecoder(
        "64-bit expiry times in stored client data", row, leasesEnd, relayDataOffset());
  }

  Bytes relayData() {
    return Bytes.of(buffer, relayDataOffset(), relayDataSize());
  }

  Bytes options() {
    return Bytes.of(buffer, relayDataOffset() + relayDataSize(), optionsSize());
  }

  private int relayDataOffset() {
    return leasesEnd + (wide ? WIDE_SIZE * leaseCount() : 0);
  }

  /** Returns the time of the client's last exchange on this link. */
  public long cltt() {
    return BigEndian.getLong(buffer, offset + CLTT);
  }

  /** Returns the cluster time of the binding's last change, for time windows (S-74). */
  public long lastChange() {
    return BigEndian.getLong(buffer, offset + LAST_CHANGE);
  }

  private long earliestEnd() {
    return BigEndian.getLong(buffer, offset + EARLIEST_END);
  }

  /**
   * Moves the server's times in the buffer.
   *
   * @return false if a time needs wide ends, in which case the row must be encoded again
   */
  boolean shiftBy(long seconds) {
    for (int lease = leasesFrom; !wide && lease < leasesEnd; ) {
      int slots = lease + lifetimesOffset(lease);
      lease = nextLeaseOffset(lease);
      if (!shiftEndTime(slots, seconds) || !shiftEndTime(slots + 4, seconds)) {
        return false;
      }
    }
    BigEndian.putLong(buffer, offset + CLTT, cltt() + seconds);
    if (earliestEnd() != Long.MAX_VALUE) {
      BigEndian.putLong(buffer, offset + EARLIEST_END, earliestEnd() + seconds);
    }
    return !wide;
  }

  private boolean shiftEndTime(int slot, long seconds) {
    long end = readEndTime(slot);
    if (end == Long.MAX_VALUE) {
      return true;
    }
    BigEndian.putInt(buffer, slot, (int) (end + seconds));
    return end + seconds >= 0 && end + seconds < DhcpTime.INFINITY;
  }

  public boolean isLive(long now) {
    return isLiveFrom(leasesFrom, 0, now);
  }

  /** Returns the number of leases that have not expired at the given time. */
  public int liveLeaseCount(long now) {
    int live = 0;
    int lease = leasesFrom;
    for (int i = 0; lease < leasesEnd; i++) {
      int next = nextLeaseOffset(lease);
      live += validEnd(lease, i) > now ? 1 : 0;
      lease = next;
    }
    return live;
  }

  private boolean isLiveFrom(int from, int leaseIndex, long now) {
    if (now < earliestEnd()) {
      return from < leasesEnd;
    }
    int lease = from;
    for (int i = leaseIndex; lease < leasesEnd; i++) {
      int next = nextLeaseOffset(lease);
      if (validEnd(lease, i) > now) {
        return true;
      }
      lease = next;
    }
    return false;
  }

  /** Returns the first lease expiry after the given time, or else {@link Long#MAX_VALUE}. */
  public long nextEnd(long after) {
    if (earliestEnd() > after) {
      return earliestEnd();
    }
    long next = Long.MAX_VALUE;
    int lease = leasesFrom;
    for (int i = 0; lease < leasesEnd; i++) {
      int nextLease = nextLeaseOffset(lease);
      long end = validEnd(lease, i);
      next = end > after ? Math.min(next, end) : next;
      lease = nextLease;
    }
    return next;
  }

  /** Returns the leases that expire after the first time, up to and including the second. */
  public List<LeaseKey> endedBetween(long after, long upTo) {
    if (earliestEnd() > upTo) {
      return List.of();
    }
    List<LeaseKey> ended = new ArrayList<>();
    int lease = leasesFrom;
    for (int i = 0; lease < leasesEnd; i++) {
      int next = nextLeaseOffset(lease);
      long end = validEnd(lease, i);
      if (end > after && end <= upTo) {
        ended.add(key(lease));
      }
      lease = next;
    }
    return ended;
  }

  private LeaseKey key(int lease) {
    if (isAddress(lease)) {
      return LeaseKey.ofAddress(Ipv6Address.of(buffer, lease + OPTION_HEADER));
    }
    int length = buffer[lease + PREFIX_OFFSET - 1] & 0xff;
    return LeaseKey.ofPrefix(new Ipv6Prefix(Ipv6Address.of(buffer, lease + PREFIX_OFFSET), length));
  }

  public boolean isLive(LeaseKey key, long now) {
    Ipv6Prefix prefix = key.prefix();
    boolean address = key.kind() == LeaseKey.Kind.ADDRESS;
    int lease = leasesFrom;
    for (int i = 0; lease < leasesEnd; i++) {
      int next = nextLeaseOffset(lease);
      int addressOffset = lease + (address ? OPTION_HEADER : PREFIX_OFFSET);
      if (isAddress(lease) == address
          && BigEndian.getLong(buffer, addressOffset) == prefix.address().high()
          && BigEndian.getLong(buffer, addressOffset + 8) == prefix.address().low()
          && (address || (buffer[addressOffset - 1] & 0xff) == prefix.length())) {
        return validEnd(lease, i) > now;
      }
      lease = next;
    }
    return false;
  }

  /** Returns the client's DUID. The hot path uses {@link #copyHead} instead. */
  public Duid client() {
    int clientSize = buffer[offset + CLIENT_SIZE] & 0xff;
    return new Duid(Bytes.of(buffer, offset + HEADER_SIZE + OPTION_HEADER, clientSize));
  }

  public int headSize() {
    return headSize;
  }

  /**
   * Writes the CLIENTID and CLT_TIME options, and returns the offset after them. CLT_TIME is the
   * age at {@code now}: 0 for a CLT in the future, and at most 2^32-1 (S-57).
   */
  public int copyHead(byte[] target, int targetOffset, long now) {
    System.arraycopy(buffer, offset + HEADER_SIZE, target, targetOffset, headSize);
    int end = targetOffset + headSize;
    long age = Math.max(0, Math.min(now - cltt(), 0xffff_ffffL));
    BigEndian.putInt(target, end - 4, (int) age);
    return end;
  }

  /** Returns the size of all lease options, including expired ones. */
  public int leasesSize() {
    return leasesEnd - leasesFrom;
  }

  /** Makes {@link #copyLeases} restart at the first lease. */
  public void rewind() {
    position = leasesFrom;
    index = 0;
  }

  /**
   * Writes the IAADDR and IAPREFIX options of the leases that are live at {@code now}, with their
   * remaining lifetimes (S-58). Continues where the last call stopped, until the next option would
   * exceed {@code capacity}.
   *
   * @param from the time from which the lifetimes count, at most {@code now}
   * @return the offset after the last option; {@code targetOffset} if none was written
   */
  public int copyLeases(byte[] target, int targetOffset, int capacity, long now, long from) {
    int left = leasesEnd - position;
    if (left <= capacity && !wide && from >= 0 && now < earliestEnd()) {
      System.arraycopy(buffer, position, target, targetOffset, left);
      convertToLifetimes(target, targetOffset, targetOffset + left, from);
      position = leasesEnd;
      return targetOffset + left;
    }
    int out = targetOffset;
    int limit = targetOffset + capacity;
    for (; position < leasesEnd; index++) {
      int next = nextLeaseOffset(position);
      long validEnd = validEnd(position, index);
      if (validEnd > now) {
        if (next - position > limit - out) {
          return out;
        }
        System.arraycopy(buffer, position, target, out, next - position);
        int slots = out + lifetimesOffset(position);
        BigEndian.putInt(target, slots, DhcpTime.remaining(preferredEnd(position, index), from));
        BigEndian.putInt(target, slots + 4, DhcpTime.remaining(validEnd, from));
        out += next - position;
      }
      position = next;
    }
    return out;
  }

  // All leases in the range must be live, with end times in their lifetime fields.
  private void convertToLifetimes(byte[] target, int from, int end, long now) {
    int lease = from;
    while (end - lease >= ADDRESS_OPTION_MIN) {
      int code = BigEndian.getUnsignedShort(target, lease);
      int slots = lease + (code == OptionCode.IA_ADDRESS ? ADDRESS_LIFETIMES : PREFIX_LIFETIMES);
      long preferred = BigEndian.getUnsignedInt(target, slots);
      long valid = BigEndian.getUnsignedInt(target, slots + 4);
      if (preferred != DhcpTime.INFINITY) {
        BigEndian.putInt(target, slots, (int) Math.max(0, preferred - now));
      }
      if (valid != DhcpTime.INFINITY) {
        BigEndian.putInt(target, slots + 4, (int) (valid - now));
      }
      lease += OPTION_HEADER + BigEndian.getUnsignedShort(target, lease + 2);
    }
    if (lease != end) {
      throw corrupt(size, "lease options that fill " + Plural.of(leasesSize(), "byte"));
    }
  }

  private boolean isAddress(int lease) {
    return BigEndian.getUnsignedShort(buffer, lease) == OptionCode.IA_ADDRESS;
  }

  private int lifetimesOffset(int lease) {
    return isAddress(lease) ? ADDRESS_LIFETIMES : PREFIX_LIFETIMES;
  }

  int firstLeaseOffset() {
    return leasesFrom;
  }

  int nextLeaseOffset(int lease) {
    // A truncated header is treated as a lease that is too long.
    boolean isWhole = leasesEnd - lease >= ADDRESS_OPTION_MIN;
    int next =
        isWhole
            ? lease + OPTION_HEADER + BigEndian.getUnsignedShort(buffer, lease + 2)
            : leasesEnd + 1;
    if (next > leasesEnd
        || next - lease < (isAddress(lease) ? ADDRESS_OPTION_MIN : PREFIX_OPTION_MIN)) {
      throw corrupt(size, "lease options that fill " + Plural.of(leasesSize(), "byte"));
    }
    return next;
  }

  long validEnd(int lease, int leaseIndex) {
    return wide
        ? BigEndian.getLong(buffer, wideEndsOffset(leaseIndex) + 8)
        : readEndTime(lease + lifetimesOffset(lease) + 4);
  }

  private long preferredEnd(int lease, int leaseIndex) {
    return wide
        ? BigEndian.getLong(buffer, wideEndsOffset(leaseIndex))
        : readEndTime(lease + lifetimesOffset(lease));
  }

  private int wideEndsOffset(int leaseIndex) {
    if (leaseIndex >= leaseCount()) {
      throw corrupt(size, Plural.of(leaseCount(), "lease"));
    }
    return leasesEnd + leaseIndex * WIDE_SIZE;
  }

  private long readEndTime(int slot) {
    long end = BigEndian.getUnsignedInt(buffer, slot);
    return end == DhcpTime.INFINITY ? Long.MAX_VALUE : end;
  }

  /** Returns true if live leases remain after the last {@link #copyLeases}. */
  public boolean hasMoreLeases(long now) {
    return isLiveFrom(position, index, now);
  }

  /** Returns the data length of OPTION_LQ_RELAY_DATA; 0 if the last exchange was direct. */
  public int relayDataSize() {
    return BigEndian.getUnsignedShort(buffer, offset + RELAY_DATA_SIZE);
  }

  /** Writes OPTION_LQ_RELAY_DATA without its option header, and returns the offset after it. */
  public int copyRelayData(byte[] target, int targetOffset) {
    System.arraycopy(buffer, relayDataOffset(), target, targetOffset, relayDataSize());
    return targetOffset + relayDataSize();
  }

  public int optionsSize() {
    return BigEndian.getUnsignedShort(buffer, offset + OPTIONS_SIZE);
  }

  /** Writes all returnable options and returns the offset after them. */
  public int copyOptions(byte[] target, int targetOffset) {
    System.arraycopy(
        buffer, relayDataOffset() + relayDataSize(), target, targetOffset, optionsSize());
    return targetOffset + optionsSize();
  }

  @Override
  public String toString() {
    return "client data of " + size + " bytes at offset " + offset + " of " + buffer.length;
  }
}
