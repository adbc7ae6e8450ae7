package bindery.feed;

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

  /** One option with its header; a view of the octets that it was read from. */
  record Option(ByteString octets) {
    int code() {
      return number(octets, 0);
    }

    ByteString data() {
      return octets.substring(HEADER_SIZE);
    }
  }

  /** Reads options up to the end, or up to the first one that is cut off. */
  static OptionBlock read(ByteString octets) {
    List<Option> options = new ArrayList<>();
    int at = 0;
    while (at < octets.size()) {
      int left = octets.size() - at;
      if (left < HEADER_SIZE) {
        String error = left + " octets at offset " + at + " (expected a header of 4 or the end)";
        return new OptionBlock(options, Optional.of(error));
      }
      int length = number(octets, at + 2);
      if (length > left - HEADER_SIZE) {
        String error =
            "option "
                + number(octets, at)
                + " at offset "
                + at
                + " of "
                + length
                + " octets (expected at most "
                + (left - HEADER_SIZE)
                + ")";
        return new OptionBlock(options, Optional.of(error));
      }
      options.add(new Option(octets.substring(at, at + HEADER_SIZE + length)));
      at += HEADER_SIZE + length;
    }
    return new OptionBlock(options, Optional.empty());
  }

  /**
   * Reads options up to the last octet.
   *
   * @param what names the octets in the message
   * @throws RejectException with {@code reason} if an option runs beyond the end
   */
  static OptionBlock parse(ByteString octets, RejectReason reason, String what)
      throws RejectException {
    OptionBlock block = read(octets);
    if (block.error.isPresent()) {
      throw new RejectException(reason, what + ": " + block.error.get());
    }
    return block;
  }

  /** Returns the options in their order, without the largest ones that exceed the limit. */
  static List<Option> fit(List<Option> options, int bytesMax) {
    List<Integer> bySize = new ArrayList<>();
    for (int i = 0; i < options.size(); i++) {
      bySize.add(i);
    }
    bySize.sort(Comparator.comparingInt(i -> options.get(i).octets().size()));
    int count = 0;
    int left = bytesMax;
    while (count < bySize.size() && options.get(bySize.get(count)).octets().size() <= left) {
      left -= options.get(bySize.get(count)).octets().size();
      count++;
    }
    return bySize.subList(0, count).stream().sorted().map(options::get).toList();
  }

  /** Returns the octets of the options, back to back. */
  static ByteString join(List<Option> options) {
    return ByteString.copyFrom(options.stream().map(Option::octets).toList());
  }

  private static int number(ByteString octets, int at) {
    return (octets.byteAt(at) & 0xff) << 8 | (octets.byteAt(at + 1) & 0xff);
  }
}
