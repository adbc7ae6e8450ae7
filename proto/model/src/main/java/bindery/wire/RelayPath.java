package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Unwraps a UDP message from its RELAY-FORW messages, and wraps the reply in matching RELAY-REPL
 * messages (RFC 8415 19.3, RFC 8357 5.2; U-09).
 *
 * <pre>{@code
 * RELAY-REPL := 0d hop-count(1) link-address(16) peer-address(16)
 *               [INTERFACE_ID as received] [RELAY_PORT as received] 0009 len(2) Inner
 * Inner      := RELAY-REPL | the answer
 *
 * 0d 00 20010db8000a00000000000000000001 fe800000000000000000000000000005
 *    0012 0003 65 74 68   0009 0004 0f0a1b2c
 * }</pre>
 *
 * @param hops starting with the relay nearest to the server; empty if the message was not relayed
 * @param message the requestor's message
 */
public record RelayPath(List<RelayHop> hops, Bytes message) {
  /** The largest UDP payload over IPv6, in octets (U-13). */
  public static final int DATAGRAM_SIZE_MAX = 65_527;

  /** The largest UDP payload over IPv4, whose length field includes the IP header. */
  public static final int DATAGRAM_SIZE_MAX_IPV4 = 65_507;

  private static final int RELAY_HEADER_SIZE = 2 + 2 * Ipv6Address.SIZE;

  /** Copies the list. */
  public RelayPath {
    hops = List.copyOf(hops);
  }

  /**
   * Unwraps a datagram from its relay messages, if any.
   *
   * @param datagram not retained
   * @throws MalformedMessageException if a relay message is malformed or has no RELAY_MSG, or more
   *     than 32 are nested
   */
  public static RelayPath read(byte[] datagram) throws MalformedMessageException {
    OctetReader inner = OctetReader.of(datagram, 0, datagram.length);
    List<RelayHop> hops = new ArrayList<>();
    while (inner.remaining() > 0 && isRelayed(inner.copy())) {
      if (hops.size() == RelayData.HOPS_MAX) {
        throw new MalformedMessageException(inner.offset(), "at most 32 relays", "a 33rd relay");
      }
      int offset = inner.offset();
      RelayHop.Parsed parsed = RelayHop.parse(inner);
      hops.add(parsed.hop());
      inner =
          parsed
              .inner()
              .orElseThrow(
                  () ->
                      new MalformedMessageException(
                          offset, "one RELAY_MSG option", "a RELAY-FORW without RELAY_MSG"));
    }
    return new RelayPath(hops, inner.rest());
  }

  private static boolean isRelayed(OctetReader message) throws MalformedMessageException {
    return message.uint8("msg-type") == MessageType.RELAY_FORW.code();
  }

  /** Returns true if the message came through a relay. */
  public boolean isRelayed() {
    return !hops.isEmpty();
  }

  /**
   * Returns true if the reply goes to the sender's source port instead of the relay port: if there
   * is no relay (U-10), or the nearest relay requests it (RFC 8357 5.2).
   */
  public boolean answersToSourcePort() {
    return hops.isEmpty() || hasOption(hops.get(0), OptionCode.RELAY_PORT);
  }

  private static boolean hasOption(RelayHop hop, int code) {
    return hop.options().stream().anyMatch(option -> option.code() == code);
  }

  /** Returns the octets that {@link #wrap} adds to a reply. */
  public int overhead() {
    return hops.stream()
        .mapToInt(hop -> RELAY_HEADER_SIZE + optionsSize(hop) + Frame.OPTION_HEADER_SIZE)
        .sum();
  }

  private static List<DhcpOption> echoedOptions(RelayHop hop) {
    return hop.options().stream()
        .filter(
            option ->
                option.code() == OptionCode.INTERFACE_ID || option.code() == OptionCode.RELAY_PORT)
        .toList();
  }

  private static int optionsSize(RelayHop hop) {
    return echoedOptions(hop).stream()
        .mapToInt(option -> Frame.OPTION_HEADER_SIZE + option.data().size())
        .sum();
  }

  /**
   * Wraps a reply in one RELAY-REPL per hop.
   *
   * @param answer a complete message; with {@link #overhead} at most {@value #DATAGRAM_SIZE_MAX}
   *     octets
   */
  public byte[] wrap(byte[] answer) {
    byte[] wrapped = new byte[overhead() + answer.length];
    int at = 0;
    for (RelayHop hop : hops) {
      wrapped[at] = (byte) MessageType.RELAY_REPL.code();
      wrapped[at + 1] = (byte) hop.hopCount();
      at = hop.linkAddress().copyTo(wrapped, at + 2);
      at = hop.peerAddress().copyTo(wrapped, at);
      for (DhcpOption option : echoedOptions(hop)) {
        at = putHeader(wrapped, at, option.code(), option.data().size());
        at = option.data().copyTo(wrapped, at);
      }
      int innerSize = wrapped.length - at - Frame.OPTION_HEADER_SIZE;
      at = putHeader(wrapped, at, OptionCode.RELAY_MESSAGE, innerSize);
    }
    System.arraycopy(answer, 0, wrapped, at, answer.length);
    return wrapped;
  }

  private static int putHeader(byte[] target, int at, int code, int size) {
    target[at] = (byte) (code >>> 8);
    target[at + 1] = (byte) code;
    target[at + 2] = (byte) (size >>> 8);
    target[at + 3] = (byte) size;
    return at + Frame.OPTION_HEADER_SIZE;
  }
}
