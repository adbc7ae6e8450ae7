package bindery.routes;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.wire.QueryKey;

/**
 * Identifies what one query searches for: a link or a relay-ID.
 *
 * @param link {@code ::} for a relay-ID
 */
record Subject(QueryKey key, Ipv6Address link) {
  static Subject ofLink(Ipv6Address link) {
    return new Subject(new QueryKey.ByLink(), link);
  }

  static Subject ofRelay(Duid relay) {
    return new Subject(new QueryKey.ByRelayId(relay), Ipv6Address.UNSPECIFIED);
  }

  boolean isLink() {
    return key instanceof QueryKey.ByLink;
  }

  @Override
  public String toString() {
    return key.word() + " " + (isLink() ? link.toString() : key.text());
  }
}
