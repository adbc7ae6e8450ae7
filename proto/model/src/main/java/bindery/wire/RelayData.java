package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.model.UpdateLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Represents an OPTION_LQ_RELAY_DATA: the relays through which a client's last message reached its
 * server (RFC 5007 4.1.2.4).
 *
 * <pre>{@code
 * LQ_RELAY_DATA := 002f len(2) peer-address(16) Relay
 * Relay         := msg-type(1) hop-count(1) link-address(16) peer-address(16) Option*
 * }</pre>
 *
 * Each inner relay message is the data of the RELAY_MSG option of the enclosing one. The innermost
 * has no such option.
 *
 * @param source the relay from which the server received the packet
 * @param message the relay message as sent, outermost header first. It is parsed only by {@link
 *     #hops}, because some servers send nested RELAY_MSG lengths that are too short, and that must
 *     not make the leases unreadable
 */
public record RelayData(Ipv6Address source, Bytes message) {
  /** The most nested relay messages that are parsed (RFC 3315 5.5). */
  public static final int HOPS_MAX = UpdateLimits.RELAYS_MAX;

  static RelayData read(OctetReader data) throws MalformedMessageException {
    Ipv6Address source = data.address("LQ_RELAY_DATA peer-address");
    return new RelayData(source, data.rest());
  }

  /**
   * Parses the relay message into hops, starting with the relay nearest to the server.
   *
   * @throws MalformedMessageException if it is not a chain of at most 32 relay messages; its offset
   *     is relative to the relay message
   */
  public List<RelayHop> hops() throws MalformedMessageException {
    byte[] octets = message.toArray();
    List<RelayHop> hops = new ArrayList<>();
    OctetReader relay = OctetReader.of(octets, 0, octets.length);
    while (relay != null) {
      if (hops.size() == HOPS_MAX) {
        throw new MalformedMessageException(relay.offset(), "at most 32 relays", "a 33rd relay");
      }
      RelayHop.Parsed parsed = RelayHop.parse(relay);
      hops.add(parsed.hop());
      relay = parsed.inner().orElse(null);
    }
    return List.copyOf(hops);
  }

  /**
   * Returns the matching hop nearest to the server; empty if none matches or the relay message is
   * malformed.
   */
  public Optional<RelayHop> find(Predicate<RelayHop> predicate) {
    try {
      return hops().stream().filter(predicate).findFirst();
    } catch (MalformedMessageException e) {
      return Optional.empty();
    }
  }

  /** Returns the outermost hop with that relay-ID; see {@link #find}. */
  public Optional<RelayHop> withRelayId(Duid relayId) {
    return find(
        hop ->
            hop.option(OptionCode.RELAY_ID)
                .filter(option -> option.data().equals(relayId.octets()))
                .isPresent());
  }

  /**
   * Returns the hop that identifies the client's link: the innermost with a specified link-address
   * (RFC 8415 13.1), or else the innermost. Empty if the relay message is malformed.
   */
  public Optional<RelayHop> nearest() {
    try {
      return Optional.of(nearest(hops(), RelayHop::linkAddress));
    } catch (MalformedMessageException e) {
      return Optional.empty();
    }
  }

  /**
   * Applies the rule of {@link #nearest()} to any representation of hops.
   *
   * @param hops at least one, starting with the relay nearest to the server
   */
  public static <T> T nearest(List<T> hops, Function<T, Ipv6Address> linkAddress) {
    for (int i = hops.size() - 1; i >= 0; i--) {
      if (!linkAddress.apply(hops.get(i)).isUnspecified()) {
        return hops.get(i);
      }
    }
    return hops.get(hops.size() - 1);
  }

  /**
   * Parses the data of an OPTION_LQ_RELAY_DATA like {@link #hops}. Returns no hops if it is empty
   * or malformed.
   */
  public static List<RelayHop> hopsOf(byte[] data, int size) {
    try {
      return size == 0 ? List.of() : read(OctetReader.of(data, 0, size)).hops();
    } catch (MalformedMessageException e) {
      return List.of();
    }
  }
}
