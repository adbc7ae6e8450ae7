package bindery.leasequery.admission;

import bindery.leasequery.stats.LeasequeryStats;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides which TCP queries are answered, and when. A query passes these checks in order:
 *
 * <ol>
 *   <li>{@link #rule}: its requestor's address is in the access list. Otherwise the connection is
 *       closed.
 *   <li>{@link #admit}: there is room for its connection. Otherwise the connection is closed.
 *   <li>On this host, without TLS or a listed proxy: {@code LocalUsers} admits the owner of its
 *       socket. Otherwise the query is refused, and the connection is closed.
 *   <li>{@link #acquirePermit}: its address is below its query limit. Otherwise the query waits,
 *       and the connection reads no further one.
 *   <li>The read barrier passes, or the query gets QueryTerminated. It holds no slot meanwhile.
 *   <li>{@link #newTicket}: its connection gets one of the {@code max-connections} slots. Otherwise
 *       the query waits, for at most {@code max-wait}.
 * </ol>
 *
 * <p>A connection holds a slot only while it is answered. Slots limit snapshots and answer memory,
 * while an open connection costs only a file descriptor and a few KiB. The barrier stays valid
 * during the wait for a slot, because the snapshot is pinned later.
 *
 * <p>The cost is that a node accepts more than 10 TCP connections
 * (docs/internals/conformance.md#the-connection-limit). Ten slow readers can keep the others
 * waiting until {@code max-wait}.
 *
 * <p>Thread-safe.
 */
public final class AdmissionControl {
  private final LeasequeryLimits limits;
  private final ConnectionRegistry connections;
  private final RequestorQueryLimiter permits;
  private final SlotQueue slots;
  private volatile AccessList access;

  public AdmissionControl(
      List<RequestorRule> rules,
      LeasequeryLimits limits,
      LeasequeryStats stats,
      LongSupplier nanos) {
    this.limits = limits;
    access = new AccessList(rules);
    connections = new ConnectionRegistry(limits, nanos);
    permits = new RequestorQueryLimiter(stats);
    slots = new SlotQueue(limits.maxConnections(), access.slotReservation(), stats);
  }

  /** Returns the current rule for an address; empty if it may not query. */
  public Optional<RequestorRule> rule(InetAddress address) {
    return access.find(address);
  }

  public ConnectionRegistry.Admission admit(Connection connection, RequestorRule rule) {
    return connections.add(connection, rule, access.slotReservation());
  }

  /** Takes a permit and returns true, or calls {@code onGrant} later, on any thread. */
  public boolean acquirePermit(InetAddress address, RequestorQueryLimiter.Waiter onGrant) {
    return permits.acquireOrEnqueue(address, maxQueries(address), onGrant);
  }

  public void releasePermit(InetAddress address) {
    permits.release(address, maxQueries(address));
  }

  private int maxQueries(InetAddress address) {
    OptionalInt ownLimit = rule(address).map(RequestorRule::maxQueries).orElse(OptionalInt.empty());
    return ownLimit.orElse(limits.maxQueriesPerRequestor());
  }

  /** Creates a request for {@link #slots}. */
  public SlotQueue.Ticket newTicket(
      InetAddress address, RequestorRule rule, Consumer<SlotQueue.Ticket> onGrant) {
    return new SlotQueue.Ticket(
        address, access.networkOf(rule), limits.maxConnections(rule), onGrant);
  }

  /**
   * Replaces the access list and closes the connections of addresses that it no longer allows.
   * Running queries keep their old rule; waiting queries use the new one.
   */
  public void setRules(List<RequestorRule> rules) {
    access = new AccessList(rules);
    for (Connection connection : connections.all()) {
      if (rule(connection.requestor().address()).isEmpty()) {
        connection.stop(Connection.NOT_LISTED);
      }
      connection.rulesChanged();
    }
    permits.limitsChanged(this::maxQueries);
    slots.limitsChanged(
        access.slotReservation(), address -> rule(address).map(limits::maxConnections).orElse(0));
  }

  public boolean isLoopbackOnly() {
    return access.isLoopbackOnly();
  }

  public ConnectionRegistry connections() {
    return connections;
  }

  public RequestorQueryLimiter permits() {
    return permits;
  }

  public SlotQueue slots() {
    return slots;
  }
}
