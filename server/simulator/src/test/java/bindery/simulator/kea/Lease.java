package bindery.simulator.kea;

import bindery.model.Ipv6Address;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Describes one version of a delegated prefix, and writes it in Kea's formats.
 *
 * <p>Everything is a small number. Link {@code L} is 2001:db8:L::/64, with subnet id {@code L}. The
 * prefix {@code 256 * L + I} is 3fff:L:0:I00::/56. A client's number ends its DUID, and a port's
 * number ends the relay's Interface-ID.
 *
 * @param cltt the client last transaction time by the server's clock, in seconds since 1970
 * @param valid the valid lifetime in seconds; 0 after a Release, and in the row of a deletion
 * @param port {@link #NO_PORT} once Kea has dropped the relay data
 */
public record Lease(int prefix, int client, long cltt, long valid, State state, int port) {
  public static final int NO_PORT = -1;
  public static final int PREFIXES_PER_LINK = 256;

  static final String CSV_HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";

  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final HexFormat COLON_HEX = HexFormat.ofDelimiter(":");
  // An Interface-ID option of four bytes, which begin with "pp".
  private static final String PORT_OPTION = "0x001200047070";

  /** Lists Kea's lease states that the model uses. */
  public enum State {
    ASSIGNED(0),
    RECLAIMED(2),
    RELEASED(3);

    private final int code;

    State(int code) {
      this.code = code;
    }

    static State of(int code) {
      return Arrays.stream(values()).filter(each -> each.code == code).findFirst().orElseThrow();
    }
  }

  public static int linkOf(int prefix) {
    return prefix / PREFIXES_PER_LINK;
  }

  public static String linkAddress(int link) {
    return "2001:db8:" + link + "::1";
  }

  public static String address(int prefix) {
    int index = prefix % PREFIXES_PER_LINK;
    return "3fff:"
        + linkOf(prefix)
        + (index == 0 ? "" : ":0:" + Integer.toHexString(index << 8))
        + "::";
  }

  public static int prefixOf(Ipv6Address address) {
    byte[] bytes = address.toArray();
    return PREFIXES_PER_LINK * bytes[3] + (bytes[6] & 0xff);
  }

  /** Returns the number at the end of a DUID or an Interface-ID. */
  public static int numberOf(byte[] id) {
    return ((id[id.length - 2] & 0xff) << 8) | (id[id.length - 1] & 0xff);
  }

  /** Returns a DUID-EN. From a DUID-LL, Kea would also derive and store a hardware address. */
  public static String duid(int client) {
    return "00:02:00:00:7e:d9:00:00:"
        + COLON_HEX.formatHex(new byte[] {(byte) (client >> 8), (byte) client});
  }

  public long expire() {
    return cltt + valid;
  }

  public boolean isLive(long nowSeconds) {
    return state == State.ASSIGNED && valid > 0 && expire() >= nowSeconds;
  }

  /** Returns the row with which Kea deletes this lease from its file. */
  Lease asDeletion() {
    return new Lease(prefix, client, cltt, 0, state, port);
  }

  private String relayOptions() {
    return PORT_OPTION + HEX.toHexDigits((short) port);
  }

  private String peerAddress() {
    return "fe80::1:" + Integer.toHexString(client);
  }

  public String toCsvRow() {
    String context =
        port == NO_PORT
            ? ""
            : "{ \"ISC\": { \"relay-info\": [ { \"hop\": 0&#x2c \"link\": \""
                + linkAddress(linkOf(prefix))
                + "\"&#x2c \"options\": \""
                + relayOptions()
                + "\"&#x2c \"peer\": \""
                + peerAddress()
                + "\" } ] } }";
    return address(prefix)
        + ","
        + duid(client)
        + ","
        + valid
        + ","
        + expire()
        + ","
        + linkOf(prefix)
        + ","
        + valid
        + ",2,1,56,0,0,,,"
        + state.code
        + ","
        + context
        + ",,,0\n";
  }

  static Lease parseCsvRow(String row) {
    String[] cells = row.split(",", -1);
    long valid = Long.parseLong(cells[2]);
    int option = cells[14].indexOf(PORT_OPTION);
    int portStart = option + PORT_OPTION.length();
    return new Lease(
        prefixOf(Ipv6Address.parse(cells[0])),
        numberOf(COLON_HEX.parseHex(cells[1])),
        Long.parseLong(cells[3]) - valid,
        valid,
        State.of(Integer.parseInt(cells[13])),
        option < 0 ? NO_PORT : HexFormat.fromHexDigits(cells[14], portStart, portStart + 4));
  }

  /** Returns the lease as {@code lease6-get-page} does. */
  public ObjectNode toPageJson() {
    return toJson().put("cltt", cltt);
  }

  /** Returns the lease as an HA update has it. */
  ObjectNode toUpdateJson() {
    return toJson().put("expire", expire());
  }

  private ObjectNode toJson() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("ip-address", address(prefix))
            .put("type", "IA_PD")
            .put("prefix-len", 56)
            .put("iaid", 1)
            .put("duid", duid(client))
            .put("subnet-id", linkOf(prefix))
            .put("preferred-lft", valid)
            .put("valid-lft", valid)
            .put("fqdn-fwd", false)
            .put("fqdn-rev", false)
            .put("hostname", "")
            .put("state", state.code);
    if (port != NO_PORT) {
      json.putObject("user-context")
          .putObject("ISC")
          .putArray("relay-info")
          .addObject()
          .put("hop", 0)
          .put("link", linkAddress(linkOf(prefix)))
          .put("options", relayOptions())
          .put("peer", peerAddress());
    }
    return json;
  }
}
