package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import java.util.Collection;

/** Encodes a binding's CLIENT_DATA options in the stored format of {@link EncodedClientData}. */
final class ClientDataEncoder {
  static final int RELAY_DATA_MAX = 0xffff;

  static final int OPTIONS_MAX = 0xffff;

  private static final int IA_ADDRESS_SIZE = 24;
  private static final int IA_PREFIX_SIZE = 25;
  private static final int CLT_TIME_SIZE = 4;

  private ClientDataEncoder() {}

  /**
   * Appends the client data.
   *
   * @param format the value of its first byte
   * @throws IllegalArgumentException if there are more than 4,096 leases, or relay data or options
   *     exceed 65,535 octets
   */
  static void write(BindingRecord binding, int format, RowEncoder out) {
    Collection<LeaseRecord> leases = binding.leases().values();
    checkLimit("leases", leases.size(), BindingRecord.LEASES_MAX);
    checkLimit("octets of relay data", binding.relayData().size(), RELAY_DATA_MAX);
    checkLimit("octets of options", binding.options().size(), OPTIONS_MAX);
    Bytes relayData = binding.isDirect() ? Bytes.EMPTY : binding.relayData();
    boolean wide = false;
    int leaseBytes = 0;
    long earliest = Long.MAX_VALUE;
    for (LeaseRecord lease : leases) {
      wide |= !fits(lease.preferredEnd()) || !fits(lease.validEnd());
      leaseBytes += 4 + contentSize(lease);
      earliest = Math.min(earliest, lease.validEnd());
    }
    Bytes client = binding.client().octets();
    out.u8(format)
        .u8(
            (wide ? EncodedClientData.WIDE : 0)
                | (binding.key().isRegistered() ? EncodedClientData.REGISTERED : 0)
                | (binding.isDirect() ? EncodedClientData.DIRECT : 0)
                | (binding.hasGrantAfterClt() ? EncodedClientData.GRANT_AFTER_CLT : 0))
        .u64(binding.cltt())
        .u64(binding.lastChange())
        .u64(earliest)
        .u8(client.size())
        .u16(leases.size())
        .u32(leaseBytes)
        .u16(relayData.size())
        .u16(binding.options().size());
    out.u16(OptionCode.CLIENT_ID).u16(client.size()).bytes(client);
    out.u16(OptionCode.CLT_TIME).u16(CLT_TIME_SIZE).u32(0);
    for (LeaseRecord lease : leases) {
      writeOption(lease, wide, out);
    }
    if (wide) {
      for (LeaseRecord lease : leases) {
        out.u64(lease.preferredEnd()).u64(lease.validEnd());
      }
    }
    out.bytes(relayData).bytes(binding.options());
  }

  private static void checkLimit(String what, int count, int max) {
    if (count > max) {
      throw new IllegalArgumentException(
          "cannot encode a binding with " + count + " " + what + " (expected at most " + max + ")");
    }
  }

  // Returns true if the time fits into a 32-bit lifetime field.
  private static boolean fits(long end) {
    return end == Long.MAX_VALUE || (end >= 0 && end < DhcpTime.INFINITY);
  }

  private static int contentSize(LeaseRecord lease) {
    int fixedSize = lease.key().kind() == LeaseKey.Kind.ADDRESS ? IA_ADDRESS_SIZE : IA_PREFIX_SIZE;
    return fixedSize + lease.options().size();
  }

  private static void writeOption(LeaseRecord lease, boolean wide, RowEncoder out) {
    long preferred = wide ? 0 : Math.min(lease.preferredEnd(), DhcpTime.INFINITY);
    long valid = wide ? 0 : Math.min(lease.validEnd(), DhcpTime.INFINITY);
    switch (lease.key().kind()) {
      case ADDRESS -> {
        out.u16(OptionCode.IA_ADDRESS).u16(contentSize(lease));
        out.address(lease.key().prefix().address());
        out.u32(preferred).u32(valid);
      }
      case PREFIX -> {
        out.u16(OptionCode.IA_PREFIX).u16(contentSize(lease));
        out.u32(preferred).u32(valid).u8(lease.key().prefix().length());
        out.address(lease.key().prefix().address());
      }
    }
    out.bytes(lease.options());
  }
}
