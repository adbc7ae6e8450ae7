package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.store.model.LeaseTimes;
import bindery.store.model.LinkHint;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Encodes and decodes a row of the {@code binding} column family. A row is the {@link
 * EncodedClientData} followed by bookkeeping that answers do not need.
 *
 * <pre>
 * row         = client-data bookkeeping
 * bookkeeping = space(varint)
 *               scheduled-expiry(varint)               ; time + 1; 0 if not scheduled
 *               size(varint) hardware-address
 *               count(varint) *( size(varint) relay-ID )
 *               count(varint) *( size(varint) remote-ID )
 *               *lease                                 ; same count and order as in client-data
 *               [ size(varint) relay-data ]            ; after a direct exchange
 * lease       = flags(1)                               ; 01: same hint as the previous lease
 *                                                      ; 02: since differs from clt
 *                                                      ; 04: the line is assumed
 *                                                      ; 08: its end is disputed
 *                                                      ; 10: its server's is older
 *               iaid(4) granted(signed) clt(signed)    ; each as the binding's CLT minus the value
 *               [ since(signed) ] [ hint ]
 *               feeder(varint) sequence(varint)
 *               count(varint) *( source(varint) generation(varint) )
 *               description                            ; {@link LeaseDescription}
 * hint        = parts(1)                               ; 01 name, 02 subnet, 04 link-address
 *               [ size(varint) name ] [ source(varint) subnet-id(varint) ] [ link-address(16) ]
 * signed      = varint, zigzag
 * </pre>
 *
 * <p>A lease's address or prefix, end times and inner options are stored only in the client data.
 * Example bookkeeping: {@code 00 65 00 00 00 01 00000001 00 00 03 05 01 02 01 00 00} is scheduled
 * for time 100 and has no hardware address, relay-ID or remote-ID. Its one lease has IAID 1, was
 * granted at the CLT, has no hint, was last changed by item 5 of feeder 3, and is held by source 2
 * in sync generation 1.
 */
public final class BindingCodec {
  private static final int SAME_HINT = 0x01;
  private static final int HAS_SINCE = 0x02;
  private static final int LINE_ASSUMED = 0x04;
  private static final int END_DISPUTED = 0x08;
  private static final int OLDER_AT_SERVER = 0x10;
  private static final int HINT_NAME = 0x01;
  private static final int HINT_SUBNET = 0x02;
  private static final int HINT_LINK_ADDRESS = 0x04;

  static final int TEXT_MAX = 0xffff;

  private BindingCodec() {}

  /**
   * Appends the whole row.
   *
   * @param format from {@link Schema#rowFormat}
   * @return the size of the client data at the start of the row, in bytes
   * @throws IllegalArgumentException if a count or size is too large for a row
   */
  public static int write(BindingRecord binding, int format, RowEncoder out) {
    int start = out.size();
    ClientDataEncoder.write(binding, format, out);
    int clientDataSize = out.size() - start;
    out.varint(binding.space())
        .varint(binding.scheduledExpiry() + 1)
        .lengthPrefixed(binding.hardwareAddress());
    out.ids(binding.relayIds(), binding.remoteIds());
    LinkHint previousHint = LinkHint.NONE;
    for (LeaseRecord lease : binding.leases().values()) {
      writeLease(binding.cltt(), lease, previousHint, out);
      previousHint = lease.hint();
    }
    if (binding.isDirect()) {
      out.lengthPrefixed(binding.relayData());
    }
    return clientDataSize;
  }

  public static byte[] encode(BindingRecord binding, int format) {
    RowEncoder out = new RowEncoder(512);
    int clientDataSize = write(binding, format, out);
    assert clientDataSize <= out.size();
    return out.toArray();
  }

  public static byte[] encodeClientData(BindingRecord binding, int format) {
    RowEncoder out = new RowEncoder(512);
    ClientDataEncoder.write(binding, format, out);
    return out.toArray();
  }

  private static void writeLease(
      long cltt, LeaseRecord lease, LinkHint previousHint, RowEncoder out) {
    boolean sameHint = lease.hint().equals(previousHint);
    boolean hasSince = lease.since() != lease.cltt();
    out.u8(
            (sameHint ? SAME_HINT : 0)
                | (hasSince ? HAS_SINCE : 0)
                | (lease.isLineAssumed() ? LINE_ASSUMED : 0)
                | (lease.isEndDisputed() ? END_DISPUTED : 0)
                | (lease.isOlderAtServer() ? OLDER_AT_SERVER : 0))
        .u32(lease.iaid())
        .zigzag(cltt - lease.granted())
        .zigzag(cltt - lease.cltt());
    if (hasSince) {
      out.zigzag(cltt - lease.since());
    }
    if (!sameHint) {
      writeHint(lease.hint(), out);
    }
    out.varint(Integer.toUnsignedLong(lease.feeder())).varint(lease.sequence());
    out.varint(lease.sources().size());
    for (LeaseSource source : lease.sources()) {
      out.varint(Integer.toUnsignedLong(source.id())).varint(source.generation());
    }
    lease.description().write(out);
  }

  private static void writeHint(LinkHint hint, RowEncoder out) {
    Ipv6Address linkAddress = hint.linkAddress();
    boolean named = !hint.name().isEmpty();
    out.u8(
        (named ? HINT_NAME : 0)
            | (hint.hasSubnet() ? HINT_SUBNET : 0)
            | (linkAddress != null ? HINT_LINK_ADDRESS : 0));
    if (named) {
      out.lengthPrefixed(hint.name().getBytes(StandardCharsets.UTF_8));
    }
    if (hint.hasSubnet()) {
      out.varint(Integer.toUnsignedLong(hint.source())).varint(hint.subnet());
    }
    if (linkAddress != null) {
      out.u64(linkAddress.high()).u64(linkAddress.low());
    }
  }

  /**
   * Decodes a row.
   *
   * @throws StoreException if it is corrupt, has a newer format, or names a different client than
   *     its key
   */
  public static BindingRecord decode(BindingKey key, byte[] row) {
    EncodedClientData clientData = new EncodedClientData();
    clientData.wrap(row, 0, row.length);
    if (!clientData.client().equals(key.client())) {
      throw new StoreDamagedException(
          "corrupt binding row: the key is for "
              + key
              + ", but the value is for client "
              + clientData.client());
    }
    BindingRecord binding = new BindingRecord(key);
    binding.setCltt(clientData.cltt());
    binding.setLastChange(clientData.lastChange());
    binding.setRelayData(clientData.relayData());
    binding.setOptions(clientData.options());
    RowDecoder in = new RowDecoder("binding row", row, clientData.size(), row.length);
    binding.setSpace(in.count(0xffff));
    binding.setScheduledExpiry(in.varint() - 1);
    binding.setHardwareAddress(in.lengthPrefixed(TEXT_MAX));
    try {
      binding.setIds(in.ids(Duid.SIZE_MAX, Duid::new), in.ids(RemoteId.SIZE_MAX, RemoteId::new));
      readLeases(clientData, row, in, binding);
    } catch (IllegalArgumentException e) {
      throw new StoreDamagedException("corrupt binding row of " + key + ": " + e.getMessage(), e);
    }
    if (clientData.hasGrantAfterClt()) {
      binding.flagGrantAfterClt();
    }
    if (clientData.isDirect()) {
      binding.setRelayData(in.lengthPrefixed(ClientDataEncoder.RELAY_DATA_MAX));
      binding.markDirect();
    }
    in.expectEnd();
    return binding;
  }

  private static void readLeases(
      EncodedClientData clientData, byte[] row, RowDecoder in, BindingRecord binding) {
    RowDecoder option = clientData.leaseReader(row);
    RowDecoder wide = clientData.isWide() ? clientData.wideReader(row) : option;
    LeaseTimes times = new LeaseTimes();
    LinkHint hint = LinkHint.NONE;
    for (int count = clientData.leaseCount(); count > 0; count--) {
      int code = option.u16();
      int size = option.u16();
      boolean isAddress = code == OptionCode.IA_ADDRESS;
      if (!isAddress && code != OptionCode.IA_PREFIX) {
        throw option.corrupt("option " + code, "IAADDR or IAPREFIX");
      }
      int length = 128;
      Ipv6Address address = Ipv6Address.UNSPECIFIED;
      if (isAddress) {
        address = new Ipv6Address(option.i64(), option.i64());
      }
      times.preferredEnd = decodeEndTime(option.i32());
      times.validEnd = decodeEndTime(option.i32());
      if (!isAddress) {
        length = option.u8();
        address = new Ipv6Address(option.i64(), option.i64());
      }
      Bytes inner = option.bytes(size - (isAddress ? 24 : 25));
      if (clientData.isWide()) {
        times.preferredEnd = wide.i64();
        times.validEnd = wide.i64();
      }
      LeaseKey lease =
          new LeaseKey(
              isAddress ? LeaseKey.Kind.ADDRESS : LeaseKey.Kind.PREFIX,
              new Ipv6Prefix(address, length));
      int flags = in.u8();
      int iaid = in.i32();
      times.granted = binding.cltt() - in.zigzag();
      times.cltt = binding.cltt() - in.zigzag();
      times.since = (flags & HAS_SINCE) == 0 ? times.cltt : binding.cltt() - in.zigzag();
      if ((flags & SAME_HINT) == 0) {
        hint = readHint(in);
      }
      int feeder = (int) in.varint();
      long sequence = in.varint();
      List<LeaseSource> sources = readSources(in);
      binding.put(
          LeaseRecord.of(
                  lease,
                  iaid,
                  times,
                  hint,
                  feeder,
                  sequence,
                  sources,
                  inner,
                  LeaseDescription.read(in))
              .withLineAssumed((flags & LINE_ASSUMED) != 0)
              .withEndDisputed((flags & END_DISPUTED) != 0)
              .withOlderAtServer((flags & OLDER_AT_SERVER) != 0));
    }
    option.expectEnd();
  }

  /**
   * Returns the seconds by which the clocks move every lease of a whole row; empty if they move the
   * leases differently. Skips all other fields, because a large answer may call this for each row.
   */
  static OptionalLong commonShift(EncodedClientData row, AnswerClocks clocks) {
    RowDecoder in = row.bookkeepingReader();
    in.skipVarints(2); // space, scheduled-expiry
    in.skipLengthPrefixed(); // hardware-address
    in.skipIds();
    long common = 0;
    int lease = row.firstLeaseOffset();
    for (int i = 0; i < row.leaseCount(); i++) {
      int flags = in.u8();
      var unusedIaid = in.i32();
      long granted = row.cltt() - in.zigzag();
      in.skipVarints((flags & HAS_SINCE) == 0 ? 1 : 2); // clt, since
      if ((flags & SAME_HINT) == 0) {
        var unusedHint = readHint(in);
      }
      in.skipVarints(2); // feeder, sequence
      int next = row.nextLeaseOffset(lease);
      long shift = clocks.shiftOf(readSources(in), granted, row.validEnd(lease, i));
      lease = next;
      if (i > 0 && shift != common) {
        return OptionalLong.empty();
      }
      common = shift;
      LeaseDescription.skip(in);
    }
    return OptionalLong.of(common);
  }

  private static long decodeEndTime(int slot) {
    long end = Integer.toUnsignedLong(slot);
    return end == DhcpTime.INFINITY ? Long.MAX_VALUE : end;
  }

  private static LinkHint readHint(RowDecoder in) {
    int parts = in.u8();
    String name = (parts & HINT_NAME) == 0 ? "" : in.text(TEXT_MAX);
    int source = 0;
    long subnet = 0;
    if ((parts & HINT_SUBNET) != 0) {
      source = (int) in.varint();
      subnet = in.varint();
      if (source == 0) {
        throw in.corrupt("subnet id " + subnet + " without a source", "a source id");
      }
    }
    Ipv6Address linkAddress =
        (parts & HINT_LINK_ADDRESS) == 0 ? null : new Ipv6Address(in.i64(), in.i64());
    return new LinkHint(name, source, subnet, linkAddress);
  }

  private static List<LeaseSource> readSources(RowDecoder in) {
    int count = in.count(TEXT_MAX);
    if (count == 1) {
      return List.of(new LeaseSource((int) in.varint(), in.varint()));
    }
    List<LeaseSource> sources = new ArrayList<>(Math.min(count, 16));
    for (; count > 0; count--) {
      sources.add(new LeaseSource((int) in.varint(), in.varint()));
    }
    return sources;
  }
}
