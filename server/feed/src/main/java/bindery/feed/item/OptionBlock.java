package bindery.feed.item;

import bindery.util.Plural;
import bindery.v1.RejectReason;
import bindery.wire.MalformedMessageException;
import bindery.wire.OctetReader;
import bindery.wire.OptionReader;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Holds the DHCPv6 options of a feed item, so that they can be filtered and joined again.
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
  record Option(int code, ByteString octets) {
    ByteString data() {
      return octets.substring(HEADER_SIZE);
    }
  }

  /** Reads options up to the end, or up to the first one that is cut off. */
  static OptionBlock read(ByteString octets) {
    List<Option> options = new ArrayList<>();
    OptionReader reader = new OptionReader(OctetReader.of(octets.toByteArray(), 0, octets.size()));
    int offset = 0;
    try {
      while (reader.next()) {
        int end = offset + HEADER_SIZE + reader.size();
        options.add(new Option(reader.code(), octets.substring(offset, end)));
        offset = end;
      }
      return new OptionBlock(options, Optional.empty());
    } catch (MalformedMessageException e) {
      int remaining = octets.size() - offset;
      String error =
          remaining < HEADER_SIZE
              ? "truncated option header of %s at offset %s (expected 4 octets)"
                  .formatted(Plural.of(remaining, "octet"), offset)
              : "option %s at offset %s is truncated: its length field is %s (expected at most the remaining %s)"
                  .formatted(
                      reader.code(),
                      offset,
                      reader.size(),
                      Plural.of(remaining - HEADER_SIZE, "octet"));
      return new OptionBlock(options, Optional.of(error));
    }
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
}
