package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * Encodes a {@link LeaseQuery} or an {@link ActiveQuery} as a TCP frame, including its
 * message-size.
 *
 * <pre>{@code
 * 0027 0e 000002  0001 000a 0003000102005e10000a                         CLIENTID
 *                 002c 0011 04 20010db8000a00000000000000001000          LQ_QUERY by link-address
 * }</pre>
 */
public final class QueryEncoder {
  /** Enough for the largest {@link LeaseQuery}, apart from its requested options and VSS. */
  private static final int FIXED_SIZE_MAX = 2_048;

  private final byte[] frame;
  private int position = Frame.PREFIX_SIZE;

  private QueryEncoder(int capacity) {
    this.frame = new byte[capacity];
  }

  /**
   * Returns the frame of a LEASEQUERY.
   *
   * @throws IllegalArgumentException if the message would exceed 65,535 octets, which takes more
   *     than 31,000 requested options or an overlong VSS
   */
  public static byte[] encode(LeaseQuery query) {
    int vssSize = query.vss().map(Bytes::size).orElse(0);
    int capacity = FIXED_SIZE_MAX + vssSize + 2 * query.requestedOptions().size();
    QueryEncoder encoder = new QueryEncoder(capacity);
    encoder.putHeader(MessageType.LEASEQUERY, query.transactionId());
    encoder.putMessage(query);
    return encoder.frame();
  }

  /**
   * Returns the frame of an ACTIVELEASEQUERY (RFC 7653 6.2.1).
   *
   * @throws IllegalArgumentException if the message would exceed 65,535 octets
   */
  public static byte[] encode(ActiveQuery active) {
    LeaseQuery filter = active.filter().orElse(null);
    int vssSize = filter == null ? 0 : filter.vss().map(Bytes::size).orElse(0);
    int capacity = FIXED_SIZE_MAX + vssSize + 2 * active.requestedOptions().size();
    QueryEncoder encoder = new QueryEncoder(capacity);
    encoder.putHeader(MessageType.ACTIVELEASEQUERY, active.transactionId());
    List<Integer> codes = new ArrayList<>(active.requestedOptions());
    if (active.baseTimeRequested()) {
      codes.add(OptionCode.LQ_BASE_TIME);
    }
    if (filter == null) {
      encoder.putOctets(OptionCode.CLIENT_ID, active.requestor().octets());
      if (!codes.isEmpty()) {
        encoder.putOptionRequest(codes);
      }
      encoder.putTime(OptionCode.LQ_START_TIME, active.startTime());
    } else {
      encoder.putMessage(
          filter.requesting(codes).changedWithin(active.startTime(), OptionalLong.empty()));
    }
    return encoder.frame();
  }

  private byte[] frame() {
    int size = position - Frame.PREFIX_SIZE;
    if (size > Frame.MESSAGE_SIZE_MAX) {
      throw new IllegalArgumentException(
          "query too large: " + size + " octets (expected at most 65535)");
    }
    setUint16(0, size);
    return Arrays.copyOf(frame, position);
  }

  private void putHeader(MessageType type, int transactionId) {
    putUint8(type.code());
    putUint8(transactionId >>> 16);
    putUint16(transactionId & 0xffff);
  }

  private void putMessage(LeaseQuery query) {
    putOctets(OptionCode.CLIENT_ID, query.requestor().octets());
    int lqQuery = beginOption(OptionCode.LQ_QUERY);
    putUint8(query.type().code());
    putAddress(query.linkAddress());
    int option = query.key().assigned().option();
    if (option != QueryType.NO_OPTION) {
      putOctets(option, query.key().data());
    }
    if (!query.requestedOptions().isEmpty()) {
      putOptionRequest(query.requestedOptions());
    }
    endOption(lqQuery);
    if (query.baseTimeRequested()) { // outside LQ_QUERY, where RFC 7653 9.3 expects it (T-12)
      putOptionRequest(List.of(OptionCode.LQ_BASE_TIME));
    }
    putTime(OptionCode.LQ_START_TIME, query.startTime());
    putTime(OptionCode.LQ_END_TIME, query.endTime());
    query.vss().ifPresent(vss -> putOctets(OptionCode.VSS, vss));
  }

  private void putOptionRequest(Collection<Integer> codes) {
    int option = beginOption(OptionCode.OPTION_REQUEST);
    codes.forEach(this::putUint16);
    endOption(option);
  }

  private void putTime(int code, OptionalLong time) {
    if (time.isPresent()) {
      int option = beginOption(code);
      putUint16((int) (time.getAsLong() >>> 16));
      putUint16((int) time.getAsLong() & 0xffff);
      endOption(option);
    }
  }

  private void putOctets(int code, Bytes octets) {
    int option = beginOption(code);
    position = octets.copyTo(frame, position);
    endOption(option);
  }

  private void putAddress(Ipv6Address address) {
    position = address.copyTo(frame, position);
  }

  private int beginOption(int code) {
    putUint16(code);
    position += 2;
    return position;
  }

  /** Fills in the option's length. The check of the whole message catches one above 65,535. */
  private void endOption(int dataStart) {
    setUint16(dataStart - 2, position - dataStart);
  }

  private void putUint8(int value) {
    frame[position++] = (byte) value;
  }

  private void putUint16(int value) {
    setUint16(position, value);
    position += 2;
  }

  private void setUint16(int offset, int value) {
    frame[offset] = (byte) (value >>> 8);
    frame[offset + 1] = (byte) value;
  }
}
