package bindery.client.merge;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.wire.DhcpOption;
import bindery.wire.LeaseOption;
import bindery.wire.RelayData;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes and decodes a reported lease as a sortable row for {@link ExternalSorter}.
 *
 * <pre>{@code
 * by lease:  key := kind(1) address(16) prefix-length(1) server(1) message(8)
 * by client: key := server(1) query(4) size(1) client(3..130) message(8) kind(1) address(16) prefix-length(1)
 * payload := server(1) message(8) query(4) reference-time(8) Base Bytes:client clt-age(8)
 *            kind(1) address(16) prefix-length(1) preferred(8) valid(8) Bytes:lease-options
 *            Relay count(4) (code(2) Bytes)*
 * Base    := 0 | 1 base-time(8)      Relay := 0 | 1 source(16) Bytes      Bytes := length(4) byte*
 * }</pre>
 */
final class LeaseSortCodec {
  private LeaseSortCodec() {}

  /** Encodes a row that sorts by lease, then server. */
  static byte[] byLease(ToldLease reported) throws IOException {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(key);
    putKey(out, reported.lease().key());
    out.writeByte(reported.server());
    out.writeLong(reported.message());
    return row(key.toByteArray(), reported);
  }

  /** Encodes a row that sorts by server, client and message, so a binding's leases are adjacent. */
  static byte[] byClient(ToldLease reported) throws IOException {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(key);
    out.writeByte(reported.server());
    out.writeInt(reported.query());
    out.writeByte(reported.client().octets().size());
    out.write(reported.client().octets().toArray());
    out.writeLong(reported.message());
    putKey(out, reported.lease().key());
    return row(key.toByteArray(), reported);
  }

  private static byte[] row(byte[] key, ToldLease reported) throws IOException {
    ByteArrayOutputStream row = new ByteArrayOutputStream(256);
    DataOutputStream out = new DataOutputStream(row);
    out.writeShort(key.length);
    out.write(key);
    out.writeByte(reported.server());
    out.writeLong(reported.message());
    out.writeInt(reported.query());
    out.writeLong(reported.toldAt());
    out.writeBoolean(reported.baseTime().isPresent());
    if (reported.baseTime().isPresent()) {
      out.writeLong(reported.baseTime().getAsLong());
    }
    putBytes(out, reported.client().octets());
    out.writeLong(reported.cltAge());
    putKey(out, reported.lease().key());
    out.writeLong(reported.lease().preferredLifetime());
    out.writeLong(reported.lease().validLifetime());
    putBytes(out, reported.lease().options());
    out.writeBoolean(reported.relayData().isPresent());
    if (reported.relayData().isPresent()) {
      out.write(reported.relayData().get().source().toArray());
      putBytes(out, reported.relayData().get().message());
    }
    out.writeInt(reported.options().size());
    for (DhcpOption option : reported.options()) {
      out.writeShort(option.code());
      putBytes(out, option.data());
    }
    return row.toByteArray();
  }

  private static void putKey(DataOutputStream out, LeaseKey key) throws IOException {
    out.writeByte(key.kind().code());
    out.write(key.prefix().address().toArray());
    out.writeByte(key.prefix().length());
  }

  private static void putBytes(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.size());
    out.write(bytes.toArray());
  }

  /** Decodes either kind of row; throws if it is truncated, which indicates a damaged file. */
  static ToldLease read(byte[] row) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(row));
    in.skipNBytes(in.readUnsignedShort());
    return new ToldLease(
        in.readUnsignedByte(),
        in.readLong(),
        in.readInt(),
        in.readLong(),
        in.readBoolean() ? OptionalLong.of(in.readLong()) : OptionalLong.empty(),
        new Duid(readBytes(in)),
        in.readLong(),
        readLease(in),
        in.readBoolean()
            ? Optional.of(new RelayData(readAddress(in), readBytes(in)))
            : Optional.empty(),
        readOptions(in));
  }

  private static LeaseOption readLease(DataInputStream in) throws IOException {
    LeaseKey.Kind kind = LeaseKey.Kind.of(in.readUnsignedByte());
    Ipv6Address address = readAddress(in);
    LeaseKey key = new LeaseKey(kind, new Ipv6Prefix(address, in.readUnsignedByte()));
    return new LeaseOption(key, in.readLong(), in.readLong(), readBytes(in));
  }

  private static List<DhcpOption> readOptions(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<DhcpOption> options = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      options.add(new DhcpOption(in.readUnsignedShort(), readBytes(in)));
    }
    return options;
  }

  private static Ipv6Address readAddress(DataInputStream in) throws IOException {
    return Ipv6Address.of(in.readNBytes(Ipv6Address.SIZE), 0);
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return Bytes.wrap(bytes);
  }
}
