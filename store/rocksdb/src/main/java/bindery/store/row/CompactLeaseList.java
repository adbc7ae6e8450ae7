package bindery.store.row;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes the addresses and prefixes of an {@code Unchanged} log item in few bytes.
 *
 * <pre>
 * list  = *lease
 * lease = 00 address(16)
 *       / length(1) prefix(length / 8, rounded up)
 * </pre>
 *
 * <p>Example: {@code 38 20010db8ff0000} is 2001:db8:ff00::/56.
 */
public final class CompactLeaseList {
  private static final int ADDRESS = 0;

  private CompactLeaseList() {}

  public static void append(RowEncoder out, LeaseKey lease) {
    int tag = lease.kind() == LeaseKey.Kind.ADDRESS ? ADDRESS : lease.prefix().length();
    out.u8(tag).bytes(lease.prefix().address().toArray(), size(tag));
  }

  private static int size(int tag) {
    return tag == ADDRESS ? Ipv6Address.SIZE : (tag + 7) / 8;
  }

  /** Decodes a list, or throws {@link IllegalArgumentException} if it is malformed. */
  public static List<LeaseKey> decode(byte[] list) {
    List<LeaseKey> leases = new ArrayList<>(2);
    int offset = 0;
    while (offset < list.length) {
      int tag = list[offset++] & 0xff;
      int size = size(tag);
      if (size > Ipv6Address.SIZE || offset + size > list.length) {
        throw new IllegalArgumentException(
            "malformed list of unchanged leases at byte " + (offset - 1));
      }
      byte[] bytes = Arrays.copyOfRange(list, offset, offset + Ipv6Address.SIZE);
      Arrays.fill(bytes, size, bytes.length, (byte) 0);
      Ipv6Address address = Ipv6Address.of(bytes);
      leases.add(
          tag == ADDRESS
              ? LeaseKey.ofAddress(address)
              : LeaseKey.ofPrefix(new Ipv6Prefix(address, tag)));
      offset += size;
    }
    return leases;
  }
}
