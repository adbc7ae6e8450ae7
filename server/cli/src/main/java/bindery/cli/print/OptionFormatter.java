package bindery.cli.print;

import bindery.argument.OptionNames;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.wire.CableModem;
import bindery.wire.DhcpOption;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Formats known DHCPv6 options as printable ASCII, which is safe for a terminal. */
final class OptionFormatter {
  private static final int LABEL_SIZE_MAX = 63;

  private OptionFormatter() {}

  /** Formats the name and contents, falling back to hexadecimal. */
  static String formatWithName(DhcpOption option) {
    return OptionNames.nameOf(option.code()) + " " + format(option).orElse(hex(option.data()));
  }

  private static String hex(Bytes data) {
    return data.isEmpty() ? "(empty)" : "0x" + data.hex();
  }

  /** Formats the contents; empty if the option is unknown or malformed. */
  static Optional<String> format(DhcpOption option) {
    Bytes data = option.data();
    return switch (option.code()) {
      case OptionCode.CLIENT_ID, OptionCode.SERVER_ID, OptionCode.RELAY_ID ->
          Duid.isValidSize(data.size()) ? Optional.of(data.hex()) : Optional.empty();
      case OptionCode.INTERFACE_ID, OptionCode.SUBSCRIBER_ID, 41, 42, 59, 103, 112 ->
          printable(data);
      case OptionCode.VENDOR_OPTS ->
          CableModem.address(option)
              .map(
                  modem ->
                      "0x"
                          + data.hex()
                          + " (modem "
                          + HexFormat.ofDelimiter(":").formatHex(modem.toArray())
                          + ")");
      case OptionCode.REMOTE_ID -> remoteId(data);
      case 22, 23, 27, 28, 31, 34, 40 -> addresses(data);
      case 80 -> data.size() == Ipv6Address.SIZE ? addresses(data) : Optional.empty();
      case 21, 24, 29, 30, 33, 51, 57, 58, 64, 65 -> domainNames(data, 0);
      case 39 -> data.isEmpty() ? Optional.empty() : domainNames(data, 1);
      case OptionCode.CLIENT_LINKLAYER_ADDRESS -> linkLayerAddress(data);
      case 32, 82, 83, OptionCode.CLT_TIME, OptionCode.LQ_BASE_TIME ->
          data.size() == 4 ? Optional.of(Long.toString(number(data))) : Optional.empty();
      case OptionCode.RELAY_PORT, 8 ->
          data.size() == 2 ? Optional.of(Long.toString(number(data))) : Optional.empty();
      default -> Optional.empty();
    };
  }

  static Optional<String> printable(Bytes data) {
    for (int i = 0; i < data.size(); i++) {
      if (data.at(i) < ' ' || data.at(i) > '~') {
        return Optional.empty();
      }
    }
    return data.isEmpty()
        ? Optional.empty()
        : Optional.of(new String(data.toArray(), StandardCharsets.US_ASCII));
  }

  private static Optional<String> remoteId(Bytes data) {
    if (data.size() < RemoteId.SIZE_MIN || data.size() > RemoteId.SIZE_MAX) {
      return printable(data);
    }
    byte[] octets = data.toArray();
    // If all of it is text, the relay sent no enterprise number.
    String suffix =
        printable(data)
            .or(() -> printable(Bytes.of(octets, 4, octets.length - 4)))
            .map(text -> " (" + text + ")")
            .orElse("");
    return Optional.of(new RemoteId(data) + suffix);
  }

  private static Optional<String> addresses(Bytes data) {
    if (data.isEmpty() || data.size() % Ipv6Address.SIZE != 0) {
      return Optional.empty();
    }
    List<String> addresses = new ArrayList<>();
    byte[] octets = data.toArray();
    for (int offset = 0; offset < octets.length; offset += Ipv6Address.SIZE) {
      addresses.add(Ipv6Address.of(octets, offset).toString());
    }
    return Optional.of(String.join(",", addresses));
  }

  private static Optional<String> linkLayerAddress(Bytes data) {
    if (data.size() < 3) {
      return Optional.empty();
    }
    return Optional.of(HexFormat.ofDelimiter(":").formatHex(data.toArray(), 2, data.size()));
  }

  private static long number(Bytes data) {
    return Long.parseLong(data.hex(), 16);
  }

  /** Decodes uncompressed DNS names; the last may be partial (RFC 4704 4.2). */
  private static Optional<String> domainNames(Bytes data, int from) {
    List<String> names = new ArrayList<>();
    StringBuilder name = new StringBuilder();
    int offset = from;
    while (offset < data.size()) {
      int size = data.at(offset++);
      if (size == 0) {
        names.add(name.isEmpty() ? "." : name.toString());
        name.setLength(0);
        continue;
      }
      if (size > LABEL_SIZE_MAX || offset + size > data.size()) {
        return Optional.empty();
      }
      Optional<String> label = printable(Bytes.of(data.toArray(), offset, size));
      if (label.isEmpty()) {
        return Optional.empty();
      }
      name.append(name.isEmpty() ? "" : ".").append(label.get());
      offset += size;
    }
    if (!name.isEmpty()) {
      names.add(name.toString());
    }
    return names.isEmpty() ? Optional.empty() : Optional.of(String.join(",", names));
  }
}
