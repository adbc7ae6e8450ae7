package bindery.kea.lease;

import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the recorded fields of a client's last message, and applies them to the relay data of an
 * earlier one. Not thread-safe.
 */
final class RelayCorrection {
  private static final int OPTION_HEADER_SIZE = 4;

  private record Value(RelayField field, ByteString octets) {}

  private final List<Value> values = new ArrayList<>();
  private int relaysMin;
  private int relaysMax = Integer.MAX_VALUE;

  /** Adds a field, which is empty if the message lacked it. */
  void add(RelayField field, ByteString octets) {
    values.add(new Value(field, octets));
    if (!octets.isEmpty()) {
      relaysMin = Math.max(relaysMin, field.depth());
    } else if (field.isAddress()) {
      relaysMax = Math.min(relaysMax, field.depth() - 1); // every relay has both addresses
    }
  }

  /**
   * Returns the corrected relays, outermost first. They stay unchanged after a message without
   * relays, or if the number of relays has changed and the fields do not describe all of them.
   */
  List<RelayHop> applyTo(List<RelayHop> stored) {
    boolean hasSameLength = relaysMin <= stored.size() && stored.size() <= relaysMax;
    if (relaysMin == 0 || !(hasSameLength || relaysMin == relaysMax)) {
      return stored;
    }
    int count = hasSameLength ? stored.size() : relaysMin;
    List<RelayHop> corrected = new ArrayList<>(count);
    for (int index = 0; index < count; index++) {
      RelayHop.Builder hop =
          hasSameLength
              ? stored.get(index).toBuilder()
              : RelayHop.newBuilder().setHopCount(count - 1 - index);
      for (Value value : values) {
        if (value.field().indexIn(count) == index) {
          set(hop, value.field().code(), value.octets());
        }
      }
      if (hop.getLinkAddress().isEmpty() || hop.getPeerAddress().isEmpty()) {
        return stored;
      }
      corrected.add(hop.build());
    }
    return corrected;
  }

  private static void set(RelayHop.Builder hop, int code, ByteString octets) {
    switch (code) {
      case RelayField.LINK_ADDRESS -> hop.setLinkAddress(octets);
      case RelayField.PEER_ADDRESS -> hop.setPeerAddress(octets);
      default -> hop.setOptions(withOption(hop.getOptions(), code, octets));
    }
  }

  /**
   * Replaces, adds or removes the first option with this code, which is the one that Kea evaluates.
   * It keeps Kea's order by code, so that the next renewal stores the same bytes.
   */
  private static ByteString withOption(ByteString options, int code, ByteString data) {
    int insertAt = 0;
    int start = 0;
    while (start + OPTION_HEADER_SIZE <= options.size()) {
      int found = uint16(options, start);
      int end = start + OPTION_HEADER_SIZE + uint16(options, start + 2);
      if (end > options.size()) {
        break; // the node reports the truncated option
      }
      if (found == code) {
        return options.substring(start + OPTION_HEADER_SIZE, end).equals(data)
            ? options
            : splice(options, start, end, code, data);
      }
      insertAt = found < code ? end : insertAt;
      start = end;
    }
    return data.isEmpty() ? options : splice(options, insertAt, insertAt, code, data);
  }

  private static ByteString splice(
      ByteString options, int from, int to, int code, ByteString data) {
    ByteBuffer header =
        ByteBuffer.allocate(OPTION_HEADER_SIZE)
            .putShort((short) code)
            .putShort((short) data.size());
    ByteString option = data.isEmpty() ? data : ByteString.copyFrom(header.flip()).concat(data);
    return options.substring(0, from).concat(option).concat(options.substring(to));
  }

  private static int uint16(ByteString octets, int index) {
    return (octets.byteAt(index) & 0xff) << 8 | (octets.byteAt(index + 1) & 0xff);
  }
}
