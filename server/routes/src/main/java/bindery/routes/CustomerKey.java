package bindery.routes;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.QueryKey;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Identifies the customer whose route is explained, by a prefix, an address or a DUID. */
public final class CustomerKey {
  private static final Pattern MAC_ADDRESS =
      Pattern.compile("\\p{XDigit}{2}([:-]\\p{XDigit}{2}){5}");

  private final String text;
  private final QueryKey key;
  private final boolean isAddress;

  private CustomerKey(String text, QueryKey key, boolean isAddress) {
    this.text = text;
    this.key = key;
    this.isAddress = isAddress;
  }

  /**
   * Parses a prefix, an address or a DUID.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static CustomerKey parse(String text) {
    if (MAC_ADDRESS.matcher(text).matches()) {
      throw new IllegalArgumentException(
          text
              + " is a MAC address (expected a prefix, an address or a DUID); bindery lease find"
              + " shows its prefix");
    }
    if (text.contains("/")) {
      return new CustomerKey(text, new QueryKey.ByAddress(Ipv6Prefix.parse(text).address()), false);
    }
    try {
      return new CustomerKey(text, new QueryKey.ByAddress(Ipv6Address.parse(text)), true);
    } catch (IllegalArgumentException notAnAddress) {
      try {
        return of(Duid.parse(text));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "\""
                + text
                + "\" (expected a prefix such as 3fff:1::/56, an IPv6 address, or a DUID in hexadecimal)",
            e);
      }
    }
  }

  static CustomerKey of(Duid client) {
    return new CustomerKey("client " + client, new QueryKey.ByClientId(client), false);
  }

  QueryKey queryKey() {
    return key;
  }

  /** Returns the address, if the operator gave a single one. */
  Optional<Ipv6Address> address() {
    return isAddress && key instanceof QueryKey.ByAddress by
        ? Optional.of(by.address())
        : Optional.empty();
  }

  /** Returns the live leases of a binding that this key means. */
  List<LeaseOption> leasesIn(ClientData data) {
    return data.leases().stream()
        .filter(lease -> lease.validLifetime() > 0)
        .filter(
            lease ->
                key instanceof QueryKey.ByAddress by
                    ? lease.key().prefix().contains(by.address())
                    : key.equals(new QueryKey.ByClientId(data.client())))
        .toList();
  }

  @Override
  public String toString() {
    return text;
  }
}
