package bindery.wire;

import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Represents the header and options of one RELAY-FORW between a client and its server (RFC 8415 9).
 *
 * @param type RELAY-FORW with every known server
 * @param hopCount 0..255
 * @param linkAddress the link on which the relay received the message, or {@code ::}
 * @param peerAddress the client or the previous relay
 * @param options all options except RELAY_MSG
 */
public record RelayHop(
    MessageType type,
    int hopCount,
    Ipv6Address linkAddress,
    Ipv6Address peerAddress,
    List<DhcpOption> options) {
  /** Copies the list. */
  public RelayHop {
    options = List.copyOf(options);
  }

  /** Returns the first option with that code, if any. */
  public Optional<DhcpOption> option(int code) {
    // The store calls this several times for each new lease, and a stream is slow without C2.
    for (int i = 0; i < options.size(); i++) {
      if (options.get(i).code() == code) {
        return Optional.of(options.get(i));
      }
    }
    return Optional.empty();
  }

  /**
   * A parsed relay message.
   *
   * @param inner the data of its RELAY_MSG; empty if it has none
   */
  record Parsed(RelayHop hop, Optional<OctetReader> inner) {}

  /**
   * Parses one relay message, but not the message nested in it.
   *
   * @throws MalformedMessageException if it is not a RELAY-FORW, or has two RELAY_MSG options
   */
  static Parsed parse(OctetReader relay) throws MalformedMessageException {
    MessageType type = new MessageType(relay.uint8("relay msg-type"));
    if (!type.equals(MessageType.RELAY_FORW)) {
      throw new MalformedMessageException(
          relay.offset() - 1, MessageType.RELAY_FORW.toString(), type.toString());
    }
    int hopCount = relay.uint8("hop-count");
    Ipv6Address linkAddress = relay.address("relay link-address");
    Ipv6Address peerAddress = relay.address("relay peer-address");
    Optional<OctetReader> inner = Optional.empty();
    List<DhcpOption> otherOptions = new ArrayList<>();
    OptionReader options = new OptionReader(relay);
    while (options.next()) {
      if (options.code() != OptionCode.RELAY_MESSAGE) {
        otherOptions.add(new DhcpOption(options.code(), options.data().rest()));
      } else if (inner.isEmpty()) {
        inner = Optional.of(options.data());
      } else {
        throw new MalformedMessageException(
            options.data().offset(), "at most one RELAY_MSG", "a second one");
      }
    }
    return new Parsed(new RelayHop(type, hopCount, linkAddress, peerAddress, otherOptions), inner);
  }
}
