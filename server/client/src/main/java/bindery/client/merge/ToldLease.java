package bindery.client.merge;

import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.wire.DhcpOption;
import bindery.wire.LeaseOption;
import bindery.wire.RelayData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Holds one lease as reported by one server, with the data of its message.
 *
 * @param server the index of the server, 0..15, in the order given
 * @param message the index of the server's message, from 0; a message describes one client
 * @param query the transaction-id of the query that it answered
 * @param toldAt the reference time of its age and lifetimes, in seconds since 2000 on the local
 *     clock
 * @param baseTime the same time on the server's clock, as sent; empty if it was not sent
 * @param client the lease holder
 * @param cltAge seconds since the server's last exchange with the client, 0..4294967295
 * @param lease the address or prefix with its lifetimes
 * @param relayData the message's relay data; empty if it had none
 * @param options the message's other options
 */
public record ToldLease(
    int server,
    long message,
    int query,
    long toldAt,
    OptionalLong baseTime,
    Duid client,
    long cltAge,
    LeaseOption lease,
    Optional<RelayData> relayData,
    List<DhcpOption> options) {
  /** Copies the list. */
  public ToldLease {
    options = List.copyOf(options);
  }

  /**
   * Returns the time of the client's last exchange, in seconds since 2000 on the local clock
   * (R-25).
   */
  public long cltInstant() {
    return toldAt - cltAge;
  }

  /** Returns the expiry time on the local clock; {@link Long#MAX_VALUE} for an infinite lease. */
  public long validUntil() {
    return DhcpTime.end(toldAt, lease.validLifetime());
  }

  /**
   * Returns whether this version wins: it has the newer CLT, or else the server listed first
   * (R-17).
   */
  boolean isNewerThan(ToldLease other) {
    return cltInstant() == other.cltInstant()
        ? server < other.server
        : cltInstant() > other.cltInstant();
  }

  /** Returns whether both leases belong to one reported binding: same client, times and options. */
  boolean isInSameBinding(ToldLease other) {
    return server == other.server
        && query == other.query
        && client.equals(other.client)
        && (message == other.message
            || (toldAt == other.toldAt
                && cltAge == other.cltAge
                && baseTime.equals(other.baseTime)
                && relayData.equals(other.relayData)
                && options.equals(other.options)));
  }
}
