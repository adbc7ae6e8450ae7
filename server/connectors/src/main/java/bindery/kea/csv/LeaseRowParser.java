package bindery.kea.csv;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.kea.lease.InvalidClientException;
import bindery.kea.lease.KeaCsvEscapes;
import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaPrefixParser;
import bindery.kea.syntax.KeaText;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.v1.Exchange;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Converts the cells of one row of a Kea lease file to a feed exchange. */
final class LeaseRowParser {
  static final int TYPE_ADDRESS = 0;
  private static final int TYPE_TEMPORARY = 1;
  static final int TYPE_PREFIX = 2;
  private static final int ADDRESS_CHARS_MAX = 45; // characters of an IPv6 address

  private final LeaseRowCells cells;
  private final RelayVariables variables;
  private final int type;
  private final int state;
  private final long valid;

  private LeaseRowParser(LeaseRowCells cells, RelayVariables variables)
      throws MalformedLeaseException {
    this.cells = cells;
    this.variables = variables;
    type = type(cells);
    state =
        (int)
            cells.number(
                "state", KeaLease.STATE_HELD, KeaLease.STATE_REGISTERED, KeaLease.STATE_HELD);
    valid = cells.number("valid_lifetime", 0, DhcpTime.INFINITY);
  }

  static LeaseRowParser of(LeaseRowCells cells, RelayVariables variables)
      throws MalformedLeaseException {
    return new LeaseRowParser(cells, variables);
  }

  /** Converts a row to an update, or to an entry that says why it cannot be fed. */
  static FeedEntry toEntry(
      LeaseFileColumns columns,
      byte[] row,
      LineRange line,
      Predicate<LeaseRowCells> isCurrent,
      RelayVariables variables) {
    try {
      LeaseRowCells cells = columns.split(row);
      LeaseRowParser parser = of(cells, variables);
      Optional<IgnoreReason> ignoreReason = parser.ignoreReason();
      return ignoreReason.isPresent()
          ? new Ignored(line, ignoreReason.get().label())
          : new Update(line, parser.toExchange(isCurrent.test(cells)));
    } catch (InvalidClientException e) {
      return new Skipped(line, String.valueOf(e.getMessage()));
    } catch (MalformedLeaseException e) {
      String text = LeaseFileColumns.text(row);
      String lease = text.substring(0, Math.max(0, Math.min(text.indexOf(','), ADDRESS_CHARS_MAX)));
      return new Malformed(line, lease, String.valueOf(e.getMessage()));
    }
  }

  Optional<IgnoreReason> ignoreReason() {
    return type == TYPE_TEMPORARY ? Optional.of(IgnoreReason.TEMPORARY_ADDRESS) : Optional.empty();
  }

  Exchange toExchange(boolean isCurrent) throws MalformedLeaseException {
    return toLease().toExchange(isCurrent);
  }

  /** Returns one exchange with the leases of both rows; see {@link KeaLease#toExchangeWith}. */
  @Nullable Exchange toExchangeWith(LeaseRowParser other, boolean isCurrent)
      throws MalformedLeaseException {
    return ignoreReason().isEmpty()
            && other.ignoreReason().isEmpty()
            && cells.hasSame("user_context", other.cells)
        ? toLease().toExchangeWith(other.toLease(), isCurrent)
        : null;
  }

  KeaLease toLease() throws MalformedLeaseException {
    byte[] hostname = KeaCsvEscapes.unescape(cells.text("hostname"));
    return new KeaLease(
        key(cells),
        state,
        valid,
        cells.number("pref_lifetime", 0, DhcpTime.INFINITY),
        KeaLease.cltt(cells.number("expire", 0, Long.MAX_VALUE), valid, "valid_lifetime"),
        subnetId(cells),
        cells.number("iaid", Integer.MIN_VALUE, 0xffff_ffffL),
        cells.number("pool_id", 0, 0xffff_ffffL, 0),
        cells.text("duid"),
        cells.text("hwaddr"),
        KeaText.decode(hostname),
        () -> cells.relays(variables));
  }

  private static int type(LeaseRowCells cells) throws MalformedLeaseException {
    return (int) cells.number("lease_type", TYPE_ADDRESS, TYPE_PREFIX);
  }

  static long subnetId(LeaseRowCells cells) throws MalformedLeaseException {
    return cells.number("subnet_id", 0, UpdateLimits.SUBNET_ID_MAX);
  }

  static LeaseKey key(LeaseRowCells cells) throws MalformedLeaseException {
    try {
      String text = cells.text("address");
      Ipv6Address address = Ipv6Address.parse(text);
      if (type(cells) != TYPE_PREFIX) {
        return LeaseKey.ofAddress(address); // Kea ignores prefix_len for addresses
      }
      int length = (int) cells.number("prefix_len", 1, 128);
      if (TornRow.isJoinedPrefix(text, address, length)) {
        throw new MalformedLeaseException(
            "address: %s/%s begins with a part of another row, as after a full disk (expected one prefix)"
                .formatted(text, length));
      }
      return LeaseKey.ofPrefix(KeaPrefixParser.of(address, length));
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException("address: " + e.getMessage(), e);
    }
  }
}
