package bindery.feed;

import bindery.base.Plural;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Splits a sequence of DHCPv6 options (RFC 8415 21.1): code (2), length (2), data.
 *
 * @param options the complete options, in their original order
 * @param error describes the incomplete option after them, if there is one
 */
record OptionBlock(List<Option> options, Optional<String> error) {
  static final int HEADER_SIZE = 4;

  OptionBlock {
    options = List.copyOf(options);
  }

  /** One option with its header, as a view of the input. */
  record Option(ByteString octets) {
    int code() {
      return readUint16(octets, 0);
    }

    ByteString data() {
      return octets.substring(HEADER_SIZE);
    }
  }

  /** Reads options up to the end, or up to the first one that is cut off. */
  static OptionBlock read(ByteString octets) {
    List<Option> options = new ArrayList<>();
    int offset = 0;
    while (offset < octets.size()) {
      int remaining = octets.size() - offset;
      if (remaining < HEADER_SIZE) {
        String error =
            "truncated option header of "
                + Plural.of(remaining, "octet")
                + " at offset "
                + offset
                + " (expected 4 octets)";
        return new OptionBlock(options, Optional.of(error));
      }
      int length = readUint16(octets, offset + 2);
      if (length > remaining - HEADER_SIZE) {
        String error =
            "option "
                + readUint16(octets, offset)
                + " at offset "
                + offset
                + " is truncated: its length field is "
                + length
                + " (expected at most the remaining "
                + Plural.of(remaining - HEADER_SIZE, "octet")
                + ")";
        return new OptionBlock(options, Optional.of(error));
      }
      options.add(new Option(octets.substring(offset, offset + HEADER_SIZE + length)));
      offset += HEADER_SIZE + length;
    }
    return new OptionBlock(options, Optional.empty());
  }

  /**
   * Reads options up to the last octet.
   *
   * @param field the field name for the message
   * @throws InvalidItemException with {@code reason} if an option is truncated
   */
  static OptionBlock parse(ByteString octets, RejectReason reason, String field)
      throws InvalidItemException {
    OptionBlock block = read(octets);
    if (block.error.isPresent()) {
      throw new InvalidItemException(reason, field + ": " + block.error.get());
    }
    return block;
  }

  /** Drops the largest options until the rest fit the limit; keeps the order. */
  static List<Option> trimToSize(List<Option> options, int bytesMax) {
    List<Integer> bySize = new ArrayList<>();
    for (int i = 0; i < options.size(); i++) {
      bySize.add(i);
    }
    bySize.sort(Comparator.comparingInt(i -> options.get(i).octets().size()));
    int count = 0;
    int remaining = bytesMax;
    while (count < bySize.size() && options.get(bySize.get(count)).octets().size() <= remaining) {
      remaining -= options.get(bySize.get(count)).octets().size();
      count++;
    }
    return bySize.subList(0, count).stream().sorted().map(options::get).toList();
  }

  static ByteString join(List<Option> options) {
    return ByteString.copyFrom(options.stream().map(Option::octets).toList());
  }

  private static int readUint16(ByteString octets, int offset) {
    return (octets.byteAt(offset) & 0xff) << 8 | (octets.byteAt(offset + 1) & 0xff);
  }
}
