package bindery.kea.csv;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Recognizes a valid address that consists of the first groups of one address and the whole of
 * another, as {@code 2001:db8:2001:db8:1::7} does. A full disk or a power cut causes that; see
 * {@link TornRow}. A real subnet can repeat its first group, so only Kea's configuration decides.
 */
public final class JoinedAddress {
  private static final int GROUP_BYTES = 2;

  private JoinedAddress() {}

  /**
   * Returns true if the address is outside its subnet, and has an address of that subnet after a
   * repeat of its first group.
   *
   * @param address 16 bytes
   * @param ranges supplies the subnet's prefix and its prefix pools; empty if they are unknown. It
   *     is called only for an address that repeats its first group
   */
  public static boolean isJoined(byte[] address, Supplier<List<Ipv6Prefix>> ranges) {
    for (int start = GROUP_BYTES; start < address.length - GROUP_BYTES; start += GROUP_BYTES) {
      if (address[start] == address[0] && address[start + 1] == address[1]) {
        List<Ipv6Prefix> known = ranges.get();
        if (contains(known, address)) {
          return false;
        }
        if (contains(known, Arrays.copyOfRange(address, start, start + address.length))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean contains(List<Ipv6Prefix> ranges, byte[] bytes) {
    Ipv6Address address = Ipv6Address.of(bytes);
    return ranges.stream().anyMatch(range -> range.contains(address));
  }
}
