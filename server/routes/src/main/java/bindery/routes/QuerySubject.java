package bindery.routes;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.wire.QueryKey;

/**
 * Identifies the link or relay-ID that one of a relay's queries searches for.
 *
 * @param link {@code ::} for a relay-ID
 */
record QuerySubject(QueryKey key, Ipv6Address link) {
  static QuerySubject ofLink(Ipv6Address link) {
    return new QuerySubject(new QueryKey.ByLink(), link);
  }

  static QuerySubject ofRelay(Duid relay) {
    return new QuerySubject(new QueryKey.ByRelayId(relay), Ipv6Address.UNSPECIFIED);
  }

  boolean isLink() {
    return key instanceof QueryKey.ByLink;
  }

  @Override
  public String toString() {
    return key.word() + " " + (isLink() ? link.toString() : key.text());
  }
}
