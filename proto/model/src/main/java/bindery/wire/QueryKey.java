package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;

/**
 * Represents the search key of a leasequery: the query type and the value that the type requires.
 */
public sealed interface QueryKey {
  /**
   * A visitor with one method per query type.
   *
   * @param <T> the result type
   */
  interface Cases<T> {
    /** Handles a query by address. */
    T byAddress(ByAddress key);

    /** Handles a query by client DUID. */
    T byClientId(ByClientId key);

    /** Handles a query by relay-ID. */
    T byRelayId(ByRelayId key);

    /** Handles a query by link-address. */
    T byLink(ByLink key);

    /** Handles a query by remote-ID. */
    T byRemoteId(ByRemoteId key);
  }

  /** Returns the query type as an enum constant. */
  QueryType.Assigned assigned();

  /** Returns the query type. */
  default QueryType type() {
    return assigned().type();
  }

  /** Returns the short name of the query type. */
  default String word() {
    return assigned().word();
  }

  /** Returns the value as text; empty for a query by link-address. */
  String text();

  /** Returns the data of the key's option in LQ_QUERY; empty for a query by link-address. */
  Bytes data();

  /** Calls the visitor's method for this key's type. */
  <T> T match(Cases<T> cases);

  /**
   * Selects the client that holds the address, or a prefix that contains it (RFC 5007 4.1.2.1).
   *
   * @param address from the IAADDR option, whose lifetimes are ignored
   */
  record ByAddress(Ipv6Address address) implements QueryKey {
    @Override
    public QueryType.Assigned assigned() {
      return QueryType.Assigned.BY_ADDRESS;
    }

    @Override
    public String text() {
      return address.toString();
    }

    @Override
    public Bytes data() {
      byte[] octets = new byte[24]; // both lifetimes stay 0: a query does not use them
      address.copyTo(octets, 0);
      return Bytes.of(octets);
    }

    @Override
    public <T> T match(Cases<T> cases) {
      return cases.byAddress(this);
    }
  }

  /**
   * Selects one client (RFC 5007 4.1.2.1).
   *
   * @param client from the CLIENTID option inside LQ_QUERY
   */
  record ByClientId(Duid client) implements QueryKey {
    @Override
    public QueryType.Assigned assigned() {
      return QueryType.Assigned.BY_CLIENT_ID;
    }

    @Override
    public String text() {
      return client.toString();
    }

    @Override
    public Bytes data() {
      return client.octets();
    }

    @Override
    public <T> T match(Cases<T> cases) {
      return cases.byClientId(this);
    }
  }

  /**
   * Selects every client behind a relay (RFC 5460 5.3.1).
   *
   * @param relay from the RELAY_ID option
   */
  record ByRelayId(Duid relay) implements QueryKey {
    @Override
    public QueryType.Assigned assigned() {
      return QueryType.Assigned.BY_RELAY_ID;
    }

    @Override
    public String text() {
      return relay.toString();
    }

    @Override
    public Bytes data() {
      return relay.octets();
    }

    @Override
    public <T> T match(Cases<T> cases) {
      return cases.byRelayId(this);
    }
  }

  /** Selects every client on the link that the query's link-address identifies (RFC 5460 5.3.2). */
  record ByLink() implements QueryKey {
    @Override
    public QueryType.Assigned assigned() {
      return QueryType.Assigned.BY_LINK_ADDRESS;
    }

    @Override
    public String text() {
      return "";
    }

    @Override
    public Bytes data() {
      return Bytes.EMPTY;
    }

    @Override
    public <T> T match(Cases<T> cases) {
      return cases.byLink(this);
    }
  }

  /**
   * Selects every client with a remote-ID (RFC 5460 5.3.3).
   *
   * @param remote from the REMOTE_ID option
   */
  record ByRemoteId(RemoteId remote) implements QueryKey {
    @Override
    public QueryType.Assigned assigned() {
      return QueryType.Assigned.BY_REMOTE_ID;
    }

    @Override
    public String text() {
      return remote.toString();
    }

    @Override
    public Bytes data() {
      return remote.octets();
    }

    @Override
    public <T> T match(Cases<T> cases) {
      return cases.byRemoteId(this);
    }
  }
}
