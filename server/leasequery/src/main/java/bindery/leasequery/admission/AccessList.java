package bindery.leasequery.admission;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides by source address which requestors may query the server (S-04). Immutable.
 *
 * <p>Leasequery reveals customer locations and relay routes, so only loopback is allowed until
 * requestors are configured (RFC 5460 8). If several entries match an address, only the one with
 * the longest prefix applies.
 */
public final class AccessList {
  private static final List<RequestorRule> LOOPBACK =
      List.of(RequestorRule.of("127.0.0.0/8"), RequestorRule.of("::1/128"));

  private record Entry(Prefix prefix, IpSubnetFilterRule filter, RequestorRule rule) {}

  private record Prefix(String address, int length) {
    /** Returns the prefix in a canonical form. */
    String network() {
      return HexFormat.of().formatHex(withHostBits(0)) + "/" + length;
    }

    /** Returns the first address for 0, and the last one for 0xff. */
    byte[] withHostBits(int fill) {
      byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
      for (int bit = length; bit < 8 * bytes.length; bit++) {
        int mask = 0x80 >>> (bit % 8);
        bytes[bit / 8] = (byte) ((bytes[bit / 8] & ~mask) | (fill & mask));
      }
      return bytes;
    }

    boolean isSingleAddress() {
      return length == (address.indexOf(':') >= 0 ? 128 : 32);
    }
  }

  private record Lookup(InetAddress requestor, Optional<RequestorRule> rule) {}

  private final List<Entry> entries;
  private final Map<String, String> networksByPrefix = new HashMap<>();
  private final boolean isLoopbackOnly;

  // Each query needs its rule several times, and a list can have an entry for every relay.
  private volatile @Nullable Lookup lastLookup;

  /**
   * Creates the list.
   *
   * @param rules empty allows loopback only
   * @throws IllegalArgumentException if two rules have the same prefix
   */
  public AccessList(List<RequestorRule> rules) {
    isLoopbackOnly = rules.isEmpty();
    entries =
        (isLoopbackOnly ? LOOPBACK : rules)
            .stream()
                .map(rule -> new Entry(parse(rule.from()), filter(rule.from()), rule))
                .sorted(Comparator.comparing((Entry entry) -> -entry.prefix.length))
                .toList();
    Set<String> seen = new HashSet<>();
    for (Entry entry : entries) {
      String network = entry.prefix.network();
      networksByPrefix.put(entry.rule.from(), network);
      if (!seen.add(network)) {
        throw new IllegalArgumentException(
            entry.rule.from() + " is listed twice (expected one entry for each prefix)");
      }
    }
  }

  /**
   * Validates a prefix such as {@code 2001:db8::/32} or {@code 192.0.2.0/24}, or a single address.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static void validatePrefix(String prefix) {
    var unused = filter(prefix);
  }

  private static Prefix parse(String text) {
    int slash = text.indexOf('/');
    String address = slash < 0 ? text : text.substring(0, slash);
    // Accept only literal addresses: a host name would cause a DNS lookup.
    boolean isAddress = NetUtil.isValidIpV4Address(address) || NetUtil.isValidIpV6Address(address);
    if (!isAddress || (slash >= 0 && !text.substring(slash + 1).matches("[0-9]{1,3}"))) {
      throw invalidPrefix(text, null);
    }
    if (address.regionMatches(true, 0, "::ffff:", 0, 7) && address.indexOf('.') > 0) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is an IPv4-mapped IPv6 address (expected a plain IPv4 address)");
    }
    int length = address.indexOf(':') >= 0 ? 128 : 32;
    return new Prefix(address, slash < 0 ? length : Integer.parseInt(text.substring(slash + 1)));
  }

  private static IpSubnetFilterRule filter(String text) {
    Prefix prefix = parse(text);
    try {
      return new IpSubnetFilterRule(prefix.address, prefix.length, IpFilterRuleType.ACCEPT);
    } catch (IllegalArgumentException e) {
      throw invalidPrefix(text, e);
    }
  }

  private static IllegalArgumentException invalidPrefix(String prefix, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "not a prefix: \"" + prefix + "\" (expected for example 2001:db8::/32 or 192.0.2.0/24)",
        cause);
  }

  boolean isLoopbackOnly() {
    return isLoopbackOnly;
  }

  /** Returns for whom the last slot is reserved; nobody if only one host is allowed. */
  ConnectionRegistry.ReservedFor slotReservation() {
    if (isLoopbackOnly) {
      return ConnectionRegistry.ReservedFor.NOBODY;
    }
    if (entries.size() > 1) {
      return ConnectionRegistry.ReservedFor.ANOTHER_ENTRY;
    }
    return entries.get(0).prefix.isSingleAddress()
        ? ConnectionRegistry.ReservedFor.NOBODY
        : ConnectionRegistry.ReservedFor.ANOTHER_ADDRESS;
  }

  static String network(String prefix) {
    return parse(prefix).network();
  }

  /** Returns the {@link #network} of a rule, without parsing it if the rule is in this list. */
  String networkOf(RequestorRule rule) {
    String known = networksByPrefix.get(rule.from());
    return known == null ? network(rule.from()) : known;
  }

  /**
   * Returns true if an address is allowed, or the first and the last address of a prefix.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public boolean admits(String text) {
    Prefix prefix = parse(text);
    try {
      return find(InetAddress.getByAddress(prefix.withHostBits(0))).isPresent()
          && find(InetAddress.getByAddress(prefix.withHostBits(0xff))).isPresent();
    } catch (UnknownHostException e) {
      throw invalidPrefix(text, e);
    }
  }

  /** Returns the rule for the address; empty if the address is not allowed. */
  Optional<RequestorRule> find(InetAddress requestor) {
    Lookup lookup = lastLookup;
    if (lookup == null || !lookup.requestor().equals(requestor)) {
      lookup = new Lookup(requestor, find(new InetSocketAddress(requestor, 0)));
      lastLookup = lookup;
    }
    return lookup.rule();
  }

  Optional<RequestorRule> find(InetSocketAddress requestor) {
    return entries.stream()
        .filter(entry -> entry.filter.matches(requestor))
        .map(Entry::rule)
        .findFirst();
  }
}
