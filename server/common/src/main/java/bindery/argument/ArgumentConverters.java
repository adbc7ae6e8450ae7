package bindery.argument;

import bindery.base.PlainName;
import bindery.base.Quantity;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.RemoteId;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Provides picocli with parsers for values such as DUIDs, durations and times. */
public final class ArgumentConverters {
  // Longer durations are clamped, because a long holds only 292 years of nanoseconds.
  private static final Duration DURATION_MAX = Duration.ofDays(36_500);

  // The types of the VSS option (RFC 6607 3.4).
  private static final int VPN_NAME = 0;
  private static final int VPN_ID = 1;
  private static final int VPN_GLOBAL = 255;

  // Linux interface names, without shell metacharacters.
  public static final Pattern INTERFACE = Pattern.compile("[A-Za-z0-9_.:@-]{1,15}");

  private static final Pattern ENTERPRISE_AND_ID = Pattern.compile("(0|[1-9]\\d{0,9}):(.*)");

  // pppd sends a MAC address as text, and its first octet can look like an enterprise number.
  private static final Pattern MAC_TEXT = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");

  private ArgumentConverters() {}

  /** A validated name of a source, feeder or member. */
  public record Name(String text) {}

  public record OptionNumber(int code) {}

  /** A VPN's type and its name or ID, encoded as the data of the VSS option (RFC 6607 3.2). */
  public record Vpn(Bytes octets) {}

  public record RaftEndpoint(String text) {}

  public static void register(CommandLine root) {
    register(root, Duid.class, ArgumentConverters::parseDuid);
    register(root, Ipv6Address.class, Ipv6Address::parse);
    register(root, Ipv6Prefix.class, Ipv6Prefix::parse);
    register(root, Duration.class, ArgumentConverters::parseDuration);
    register(root, Instant.class, text -> parseTime(text, Instant.now()));
    register(root, OptionNumber.class, text -> new OptionNumber(OptionNames.parseCode(text)));
    register(root, Vpn.class, ArgumentConverters::parseVpn);
    register(root, Name.class, ArgumentConverters::parseName);
    register(root, RaftEndpoint.class, text -> new RaftEndpoint(HostPort.parse(text).toString()));
  }

  private static <T> void register(CommandLine root, Class<T> type, Function<String, T> parse) {
    root.registerConverter(type, text -> ArgumentConversion.convert(text, parse));
  }

  /**
   * Parses a hexadecimal DUID of either case, with an optional {@code 0x} prefix and optional
   * colons or hyphens between octets.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Duid parseDuid(String text) {
    try {
      return Duid.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          String.format(
              "not a DUID: \"%s\"%s (expected 3 to 130 octets, for example"
                  + " 0003000102005e1000aa or 00:03:00:01:02:00:5e:10:00:aa)",
              text, oddDigitsHint(text)),
          e);
    }
  }

  /**
   * Parses a remote-ID: the enterprise number, then octets written like those of a DUID.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static RemoteId parseRemoteId(String text) {
    try {
      return RemoteId.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          String.format(
              "not a remote-ID: \"%s\"%s (expected an enterprise number, a colon and"
                  + " hexadecimal octets, for example 32473:706f72742d3137); for a remote-ID as"
                  + " bindery lease find prints it, add --text",
              text, oddDigitsHint(text.substring(text.indexOf(':') + 1))),
          e);
    }
  }

  /**
   * Parses a remote-ID as lookups print it: an enterprise number, a colon, and then text or 0x and
   * hexadecimal octets. Any other text is the whole option, as pppd sends it.
   *
   * @throws IllegalArgumentException if the result is not a valid remote-ID
   */
  public static RemoteId parseRemoteIdText(String text) {
    Matcher parts = ENTERPRISE_AND_ID.matcher(text);
    try {
      if (!parts.matches() || MAC_TEXT.matcher(text).matches()) {
        return new RemoteId(utf8(text));
      }
      String id = parts.group(2);
      return RemoteId.parse(parts.group(1) + ":" + (id.startsWith("0x") ? id : utf8(id).hex()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "cannot query for the remote-ID \"%s\": %s; write it like 32473:line-7, or search with bindery lease find --remote-id"
              .formatted(text, e.getMessage()),
          e);
    }
  }

  private static Bytes utf8(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String oddDigitsHint(String digits) {
    return Bytes.isOddHex(digits) ? ", which has an odd number of hexadecimal digits" : "";
  }

  private static Duration parseDuration(String text) {
    Duration duration = Quantity.DURATION.parse(text);
    return duration.compareTo(DURATION_MAX) > 0 ? DURATION_MAX : duration;
  }

  /** Parses an RFC 3339 time, Unix seconds, or a duration before {@code now}. */
  static Instant parseTime(String text, Instant now) {
    if (Quantity.DURATION.isForm(text)) {
      return now.minus(parseDuration(text));
    }
    try {
      return text.matches("\\d{1,11}")
          ? Instant.ofEpochSecond(Long.parseLong(text))
          : OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "not a time: \""
              + text
              + "\" (expected for example 2026-11-28T10:00:00Z, 1795860000, or 10m for ten minutes"
              + " ago)",
          e);
    }
  }

  private static Vpn parseVpn(String text) {
    if (text.equals("global")) {
      return new Vpn(Bytes.of(new byte[] {(byte) VPN_GLOBAL}));
    }
    Bytes octets = Bytes.EMPTY;
    int type = VPN_NAME;
    if (text.startsWith("name:") && text.matches("name:[!-~]{1,254}")) {
      octets = Bytes.of(text.substring(5).getBytes(StandardCharsets.US_ASCII));
    } else if (text.matches("id:[0-9a-fA-F]{14}")) {
      octets = Bytes.parseHex(text.substring(3));
      type = VPN_ID;
    } else {
      throw new IllegalArgumentException(
          "not a VPN: \""
              + text
              + "\" (expected name:TEXT, id: with 14 hexadecimal digits, or global)");
    }
    byte[] data = new byte[1 + octets.size()];
    data[0] = (byte) type;
    octets.copyTo(data, 1);
    return new Vpn(Bytes.wrap(data));
  }

  private static Name parseName(String text) {
    if (!PlainName.matches(text)) {
      throw new IllegalArgumentException(
          "not a valid name: \"" + text + "\" (expected 1..64 letters, digits, '.', '_' or '-')");
    }
    return new Name(text);
  }
}
