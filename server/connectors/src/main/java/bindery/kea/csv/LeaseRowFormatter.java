package bindery.kea.csv;

import bindery.kea.lease.KeaLease;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.v1.FoundLease;
import bindery.wire.DhcpOption;
import bindery.wire.RelayHop;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats exported leases as rows of a lease file that Kea 2.2 and later load. Rows are ASCII. */
public final class LeaseRowFormatter {
  public static final String HEADER = String.join(",", LeaseFileColumns.KEA_COLUMNS);

  /** Names what Kea had in its file and the cluster does not store. */
  public static final String LOST_FIELDS =
      "the DNS update flags (fqdn_fwd, fqdn_rev), hwtype, hwaddr_source, a hwaddr that neither DUID nor relay data confirm, user context other than relay data, and declined or released leases";

  private static final HexFormat WITH_COLONS = HexFormat.ofDelimiter(":");
  private static final HexFormat UPPER_CASE = HexFormat.of().withUpperCase();
  private static final int HWADDR_BYTES_MAX = 20;
  private static final long POOL_ID_MAX = 0xffff_ffffL;
  private static final int NO_DNS_UPDATE = 0;
  private static final int HWTYPE_ETHERNET = 1;
  private static final int HWADDR_SOURCE_UNKNOWN = 0;

  private LeaseRowFormatter() {}

  /**
   * Returns a row without a line end. The key and the relays, outermost first, are the lease's own.
   */
  public static String format(
      FoundLease lease, LeaseKey key, List<RelayHop> relays, long subnetId) {
    // Kea computes the CLT from the expiry, and reads a valid lifetime of 0 as a deletion.
    long cltt =
        lease.hasValidEnd() ? Math.min(lease.getCltt(), lease.getValidEnd() - 1) : lease.getCltt();
    long valid =
        lease.hasValidEnd() ? finiteLifetime(cltt, lease.getValidEnd()) : DhcpTime.INFINITY;
    long preferred =
        lease.hasPreferredEnd() ? finiteLifetime(cltt, lease.getPreferredEnd()) : DhcpTime.INFINITY;
    // Another server can report values for which Kea would reject the whole row.
    String reported = lease.getServerData().getHardwareAddress();
    String hardwareAddress =
        WITH_COLONS.parseHex(reported).length <= HWADDR_BYTES_MAX ? reported : "";
    long poolId = lease.getServerData().getPoolId();
    return Stream.<Object>of(
            key.prefix().address(),
            WITH_COLONS.formatHex(HexFormat.of().parseHex(lease.getHolder().getClient())),
            valid,
            cltt + valid,
            subnetId,
            preferred,
            key.kind() == LeaseKey.Kind.PREFIX
                ? LeaseRowParser.TYPE_PREFIX
                : LeaseRowParser.TYPE_ADDRESS,
            Integer.toUnsignedLong(lease.getIaid()),
            key.prefix().length(),
            NO_DNS_UPDATE,
            NO_DNS_UPDATE,
            escape(lease.getHolder().getHostname()),
            hardwareAddress,
            lease.getRegistered() ? KeaLease.STATE_REGISTERED : KeaLease.STATE_HELD,
            relays.isEmpty() ? "" : escape(userContext(relays)),
            hardwareAddress.isEmpty() ? "" : HWTYPE_ETHERNET,
            hardwareAddress.isEmpty() ? "" : HWADDR_SOURCE_UNKNOWN,
            poolId >= 0 && poolId <= POOL_ID_MAX ? poolId : 0)
        .map(String::valueOf)
        .collect(Collectors.joining(","));
  }

  private static long finiteLifetime(long cltt, long end) {
    return Math.max(0, Math.min(end - cltt, DhcpTime.INFINITY - 1));
  }

  // Newer versions of Kea convert "relays" to "relay-info" when they load the file. Kea 2.2 would
  // never update a "relay-info", and the feeders would then report outdated relays.
  private static String userContext(List<RelayHop> relays) {
    ObjectNode context = JsonNodeFactory.instance.objectNode();
    ArrayNode hops = context.putObject("ISC").putArray("relays");
    for (RelayHop relay : relays) {
      ObjectNode hop =
          hops.addObject()
              .put("hop", relay.hopCount())
              .put("link", relay.linkAddress().toString())
              .put("peer", relay.peerAddress().toString());
      if (!relay.options().isEmpty()) {
        hop.put(
            "options",
            relay.options().stream()
                .map(LeaseRowFormatter::hex)
                .collect(Collectors.joining("", "0x", "")));
      }
    }
    return context.toString();
  }

  private static String hex(DhcpOption option) {
    return UPPER_CASE.toHexDigits((short) option.code())
        + UPPER_CASE.toHexDigits((short) option.data().size())
        + UPPER_CASE.formatHex(option.data().toArray());
  }

  /** Writes the escapes that {@link bindery.kea.lease.KeaCsvEscapes} reads. */
  private static String escape(String text) {
    StringBuilder cell = new StringBuilder();
    for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
      if (octet < ' ' || octet > '~' || octet == ',' || octet == '&') {
        cell.append("&#x").append(HexFormat.of().toHexDigits(octet));
      } else {
        cell.append((char) octet);
      }
    }
    return cell.toString();
  }
}
