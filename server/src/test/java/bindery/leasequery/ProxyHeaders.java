package bindery.leasequery;

import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Builds PROXY protocol headers in hexadecimal for tests, without Netty's encoder. */
final class ProxyHeaders {
  static final String SIGNATURE = "0d0a0d0a000d0a515549540a";
  static final String RELAY = "2001:db8:ff::7";
  static final String OF_RELAY = v2(RELAY, "");

  private ProxyHeaders() {}

  /** Returns a version 2 header for a TCP client with source port 49152. */
  static String v2(String source, String tlvs) {
    String address = HexFormat.of().formatHex(NetUtil.createByteArrayFromIpAddressString(source));
    String family = source.contains(":") ? "21" : "11";
    return v2("21", family, address + address + "c000" + "0223" + tlvs);
  }

  static String v2(String versionAndCommand, String family, String body) {
    return SIGNATURE + versionAndCommand + family + "%04x".formatted(body.length() / 2) + body;
  }

  static String v1(String text) {
    return HexFormat.of().formatHex(("PROXY " + text + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
