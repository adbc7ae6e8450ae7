package bindery.deploy.testbed.router;

import bindery.deploy.testbed.client.RawDhcpOption;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of a CLIENT_DATA option, parsed without any production code.
 *
 * @param client the DUID in hexadecimal
 * @param cltAge seconds since the last exchange
 * @param leases lifetimes by {@code KIND/ADDRESS-HEX/LENGTH}
 * @param relayData in hexadecimal; empty if absent
 */
public record ParsedClientData(
    String client, long cltAge, SortedMap<String, Lifetimes> leases, String relayData) {
  /** The remaining lifetimes, in seconds. */
  public record Lifetimes(long preferred, long valid) {}

  public static ParsedClientData parse(byte[] clientData) {
    HexFormat hex = HexFormat.of();
    String client = "";
    String relayData = "";
    long age = -1;
    SortedMap<String, Lifetimes> leases = new TreeMap<>();
    for (RawDhcpOption option : RawDhcpOption.parse(clientData, 0, clientData.length)) {
      ByteBuffer data = ByteBuffer.wrap(option.data());
      switch (option.code()) {
        case 1 -> client = hex.formatHex(option.data());
        case 46 -> age = data.getInt() & 0xffffffffL;
        case 47 -> relayData = hex.formatHex(option.data());
        case 5 ->
            leases.put(
                "address/" + hex.formatHex(option.data(), 0, 16) + "/128",
                new Lifetimes(data.getInt(16) & 0xffffffffL, data.getInt(20) & 0xffffffffL));
        case 26 ->
            leases.put(
                "prefix/" + hex.formatHex(option.data(), 9, 25) + "/" + (data.get(8) & 0xff),
                new Lifetimes(data.getInt(0) & 0xffffffffL, data.getInt(4) & 0xffffffffL));
        default -> throw new AssertionError("unexpected option " + option.code());
      }
    }
    return new ParsedClientData(client, age, leases, relayData);
  }
}
