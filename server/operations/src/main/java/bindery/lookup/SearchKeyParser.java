package bindery.lookup;

import bindery.base.OpaqueId;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.RemoteId;
import bindery.store.row.IndexedField;
import bindery.v1.FindLeasesRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses text into every search key that it may mean, or throws {@link LookupException}. */
final class SearchKeyParser {
  /** Enough for the longest remote-ID in hexadecimal with separators. */
  private static final int TEXT_LENGTH_MAX = 4_096;

  private static final int BARE_REMOTE_ID_SIZE_MAX = RemoteId.SIZE_MAX - Integer.BYTES;
  private static final int DUID_TYPE_MAX = 4;

  // EUI-64 and InfiniBand. A value of another size is taken only as a DUID.
  private static final Set<Integer> LONG_HARDWARE_ADDRESS_SIZES = Set.of(8, 20);

  private static final Pattern IPV4 =
      Pattern.compile("(?i)(::ffff:)?\\d{1,3}(\\.\\d{1,3}){3}([/:]\\d+)?");

  private static final Ipv6Prefix IPV4_MAPPED = Ipv6Prefix.parse("::ffff:0:0/96");
  // An address as it appears in logs and in the output of ip.
  private static final Pattern BRACKETED = Pattern.compile("\\[(.*)](:\\d+)?");
  private static final Pattern ADDRESS =
      Pattern.compile("([^%/]+)(?:%[^/\\h,;]+)?(?:/(\\d{1,3}))?");

  private static final Pattern ADDRESS_LIKE =
      Pattern.compile("(?i)::|\\[:]|\\.ip6\\.arpa|^\\[?[23f]\\p{XDigit}{3}:\\p{XDigit}{1,4}:");
  private static final Pattern WIDE_GROUP = Pattern.compile("\\p{XDigit}{3}");
  private static final Pattern ENTERPRISE = Pattern.compile("(0|[1-9]\\d{0,9}|\\*):(.+)");

  private SearchKeyParser() {}

  /** Returns the distinct keys, at least one. */
  static List<SearchKey> parse(FindLeasesRequest request) {
    SearchField field =
        SearchField.find(request)
            .orElseThrow(() -> LookupException.invalid("the request has nothing to search for"));
    List<SearchKey> keys = field.parse(clean(field.get(request), field.noun(), field.expected()));
    if (keys.isEmpty()) {
      throw LookupException.invalid(
          "invalid "
              + (field == SearchField.HOSTNAME
                  ? "host name \".\" (expected for example pc7.example.net)"
                  : "remote-ID: it is too long (expected at most "
                      + BARE_REMOTE_ID_SIZE_MAX
                      + " octets after the enterprise number)"));
    }
    return keys.stream().distinct().toList();
  }

  /** Returns true if the request names one subscriber exactly, as a search of the history must. */
  static boolean isExact(FindLeasesRequest request) {
    return SearchField.find(request).map(SearchField::isExact).orElse(true);
  }

  /** Parses an address or a prefix; an address has length 128. */
  static Ipv6Prefix parseAddress(String typed) {
    String text = clean(typed, "address", "an IPv6 address or prefix");
    refuseIpv4(text);
    return findPrefix(text).orElseThrow(() -> notAnAddress(text));
  }

  /**
   * Throws if a text that matched nothing is an IPv4 address or a mistyped IPv6 address, or has
   * other text around an IPv6 address.
   */
  static void refuseBadAddress(String typed) {
    String text = IdentifierText.strip(typed);
    if (isIpv4(text)) {
      throw ipv4Address(text);
    }
    if (!addressesAndClients(text).isEmpty()) {
      return;
    }
    if (ADDRESS_LIKE.matcher(text).find() || !EmbeddedAddressFinder.ipv6(text).isEmpty()) {
      throw notAnAddress(text);
    }
  }

  private static LookupException notAnAddress(String text) {
    List<String> ipv6 = EmbeddedAddressFinder.ipv6(text);
    List<String> ipv4 = EmbeddedAddressFinder.ipv4(text);
    if (ipv6.size() > 1) {
      return ValueWithTime.unclear("addresses", ipv6);
    }
    if (ipv6.isEmpty() && !ipv4.isEmpty()) {
      return ipv4Address(ipv4.get(0));
    }
    return LookupException.invalid(
        "not an IPv6 address or prefix: \""
            + IdentifierText.shorten(text)
            + "\" (expected "
            + (ipv6.isEmpty()
                ? "for example 2001:db8::1 or 2001:db8:100::/56"
                : "only the address; did you mean %s? For a past holder, also give the time and its zone"
                    .formatted(ipv6.get(0)))
            + ")");
  }

  private static String clean(String typed, String name, String expected) {
    if (typed.length() > TEXT_LENGTH_MAX) {
      throw LookupException.invalid(
          "the %s has %s characters (expected at most %s)"
              .formatted(name, typed.length(), TEXT_LENGTH_MAX));
    }
    String text = IdentifierText.strip(typed);
    if (text.isEmpty()) {
      throw LookupException.invalid(
          "the " + name + " to search for is empty (expected " + expected + ")");
    }
    return text;
  }

  static List<SearchKey> parseValue(String text) {
    refuseIpv4(text);
    List<SearchKey> keys = addressesAndClients(text);
    if (keys.isEmpty()) {
      throw LookupException.invalid(
          "not an IPv6 address, prefix, DUID or MAC address: \""
              + IdentifierText.shorten(text)
              + "\" (expected for example 2001:db8::1, 2001:db8:100::/56, 00030001020000000001 or"
              + " 02:00:00:00:00:01); to search for text, use "
              + textOptions());
    }
    return keys;
  }

  private static String textOptions() {
    List<String> options =
        SearchField.TEXT_FIELDS.stream().map(field -> "--" + field.label()).toList();
    int last = options.size() - 1;
    return String.join(", ", options.subList(0, last)) + " or " + options.get(last);
  }

  private static void refuseIpv4(String text) {
    if (IPV4.matcher(text).matches()) {
      throw ipv4Address(text);
    }
  }

  static LookupException ipv4Address(String text) {
    return LookupException.invalid(
        text
            + " is an IPv4 address, but Bindery stores only DHCPv6 leases; enter an IPv6 address, or ask the DHCPv4 server");
  }

  // A dual-stack server logs its IPv4 clients as mapped addresses.
  private static boolean isIpv4(String text) {
    return IPV4.matcher(text).matches()
        || findPrefix(text).filter(IPV4_MAPPED::contains).isPresent();
  }

  /** Returns true for an IPv6 address or prefix, a DUID or a MAC address. */
  static boolean isAddressOrClient(String text) {
    return !isIpv4(text) && !addressesAndClients(text).isEmpty();
  }

  static List<SearchKey> parseAny(String text) {
    List<SearchKey> keys = isIpv4(text) ? new ArrayList<>() : addressesAndClients(text);
    if (keys.size() == 1 && keys.get(0) instanceof SearchKey.ByPrefix) {
      return keys;
    }
    SearchField.TEXT_FIELDS.forEach(field -> keys.addAll(field.parse(text)));
    return keys;
  }

  private static List<SearchKey> addressesAndClients(String text) {
    List<SearchKey> keys = new ArrayList<>();
    findPrefix(text).ifPresent(prefix -> keys.add(new SearchKey.ByPrefix(prefix)));
    // Eight single octets with colons are both an address and a DUID or EUI-64.
    if (!keys.isEmpty() && WIDE_GROUP.matcher(text).find()) {
      return keys;
    }
    Bytes octets = IdentifierText.parseHex(text).orElse(Bytes.EMPTY);
    if (Duid.isValidSize(octets.size())) {
      boolean hasDuidType = octets.at(0) == 0 && octets.at(1) >= 1 && octets.at(1) <= DUID_TYPE_MAX;
      if (octets.size() == SearchKey.ByHardwareAddress.MAC_SIZE
          || (!hasDuidType && LONG_HARDWARE_ADDRESS_SIZES.contains(octets.size()))) {
        keys.add(new SearchKey.ByHardwareAddress(octets));
      }
      keys.add(new SearchKey.ByClient(new Duid(octets)));
    }
    return keys;
  }

  static Optional<Ipv6Prefix> findPrefix(String text) {
    Matcher bracketed = BRACKETED.matcher(text);
    Matcher parts = ADDRESS.matcher(bracketed.matches() ? bracketed.group(1) : text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int length = parts.group(2) == null ? 128 : Integer.parseInt(parts.group(2));
    if (length > 128) {
      return Optional.empty();
    }
    try {
      Ipv6Address address = Ipv6Address.parse(parts.group(1));
      // With host bits, such as 2001:db8::5/64, it is an interface's address and not a prefix.
      return Optional.of(
          new Ipv6Prefix(address, address.masked(length).equals(address) ? length : 128));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  static List<SearchKey> remoteIds(String text) {
    List<SearchKey> keys = new ArrayList<>();
    Matcher parts = ENTERPRISE.matcher(text);
    if (parts.matches()) {
      for (Bytes id : bareRemoteIds(parts.group(2))) {
        if (parts.group(1).equals("*")) {
          keys.add(new SearchKey.ByBareRemoteId(id));
        } else if (Long.parseLong(parts.group(1)) <= 0xffff_ffffL) {
          keys.add(new SearchKey.ByRemoteId(RemoteId.parse(parts.group(1) + ":" + id.hex())));
        }
      }
    }
    bareRemoteIds(text).forEach(id -> keys.add(new SearchKey.ByBareRemoteId(id)));
    byte[] plain = text.getBytes(StandardCharsets.UTF_8);
    if (OpaqueId.isText(plain) && plain.length <= RemoteId.SIZE_MAX) { // no enterprise number
      keys.add(
          plain.length < RemoteId.SIZE_MIN
              ? new SearchKey.ByRelayOption(
                  "remote-ID", IndexedField.SHORT_REMOTE_ID, Bytes.wrap(plain))
              : new SearchKey.ByRemoteId(new RemoteId(Bytes.wrap(plain))));
    }
    // Kea's lease files have the whole option in hexadecimal.
    IdentifierText.parseHex(text)
        .filter(whole -> whole.size() >= RemoteId.SIZE_MIN && whole.size() <= RemoteId.SIZE_MAX)
        .ifPresent(whole -> keys.add(new SearchKey.ByRemoteId(new RemoteId(whole))));
    return keys;
  }

  private static List<Bytes> bareRemoteIds(String text) {
    return IdentifierText.parseTextOrHex(text).stream()
        .filter(id -> id.size() <= BARE_REMOTE_ID_SIZE_MAX)
        .toList();
  }

  static List<SearchKey> relays(String text) {
    List<SearchKey> keys = new ArrayList<>();
    for (SearchKey key :
        IPV4.matcher(text).matches() ? List.<SearchKey>of() : addressesAndClients(text)) {
      if (key instanceof SearchKey.ByClient duid) {
        keys.add(new SearchKey.ByRelayId(duid.client()));
      } else if (key instanceof SearchKey.ByPrefix address && address.prefix().length() == 128) {
        keys.add(new SearchKey.ByLinkAddress(address.prefix().address()));
      }
    }
    if (keys.isEmpty()) {
      throw LookupException.invalid(
          "not a relay-ID or link-address: \""
              + IdentifierText.shorten(text)
              + "\" (expected for example 0003000102005e1000aa or 2001:db8:a::1); bindery relay"
              + " list shows the relays");
    }
    return keys;
  }

  static List<SearchKey> relayOptions(String name, IndexedField field, String text) {
    return IdentifierText.parseTextOrHex(text).stream()
        .<SearchKey>map(data -> new SearchKey.ByRelayOption(name, field, data))
        .toList();
  }

  static List<SearchKey> hostnames(String text) {
    return text.equals(".") ? List.of() : List.of(new SearchKey.ByHostname(text));
  }
}
