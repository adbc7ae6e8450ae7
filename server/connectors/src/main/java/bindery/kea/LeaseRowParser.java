package bindery.kea;

import bindery.kea.LeaseFileColumns.Cells;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.v1.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Converts the cells of one row of a Kea lease file to a feed exchange. */
final class LeaseRowParser {
  private static final int TYPE_ADDRESS = 0;
  private static final int TYPE_TEMPORARY = 1;
  private static final int TYPE_PREFIX = 2;

  private final Cells cells;
  private final int type;
  private final int state;
  private final long valid;

  private LeaseRowParser(Cells cells) throws MalformedLeaseException {
    this.cells = cells;
    type = (int) cells.number("lease_type", TYPE_ADDRESS, TYPE_PREFIX);
    state =
        (int)
            cells.number(
                "state", KeaLease.STATE_HELD, KeaLease.STATE_REGISTERED, KeaLease.STATE_HELD);
    valid = cells.number("valid_lifetime", 0, DhcpTime.INFINITY);
  }

  static LeaseRowParser of(Cells cells) throws MalformedLeaseException {
    return new LeaseRowParser(cells);
  }

  Optional<IgnoreReason> ignoreReason() {
    return type == TYPE_TEMPORARY
        ? Optional.of(IgnoreReason.TEMPORARY_ADDRESS)
        : KeaLease.ignoreReason(state);
  }

  Exchange toExchange() throws MalformedLeaseException {
    return toLease().toExchange();
  }

  private KeaLease toLease() throws MalformedLeaseException {
    byte[] hostname = KeaCsvEscapes.unescape(cells.find("hostname").orElse(""));
    return new KeaLease(
        key(),
        state,
        valid,
        cells.number("pref_lifetime", 0, DhcpTime.INFINITY),
        KeaLease.cltt(cells.number("expire", 0, Long.MAX_VALUE), valid, "valid_lifetime"),
        cells.number("subnet_id", 0, UpdateLimits.SUBNET_ID_MAX),
        cells.number("iaid", Integer.MIN_VALUE, 0xffff_ffffL),
        cells.number("pool_id", 0, 0xffff_ffffL, 0),
        cells.get("duid"),
        cells.find("hwaddr").orElse(""),
        new String(hostname, StandardCharsets.UTF_8),
        () ->
            RelayInfoParser.relays(KeaCsvEscapes.unescape(cells.find("user_context").orElse(""))));
  }

  private LeaseKey key() throws MalformedLeaseException {
    try {
      Ipv6Address address = Ipv6Address.parse(cells.get("address"));
      boolean isPrefix = type == TYPE_PREFIX;
      return isPrefix
          ? LeaseKey.ofPrefix(KeaPrefixParser.of(address, (int) cells.number("prefix_len", 1, 128)))
          : LeaseKey.ofAddress(address); // Kea ignores prefix_len for addresses
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException("address: " + e.getMessage(), e);
    }
  }
}
