package bindery.deploy.judge;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.load.LeaseEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the leases that clients have released and replaced, from the clients' own messages. A
 * server that missed the release keeps such a lease, and its partner fetches that copy at its next
 * start. The cluster need not restore it, because the client no longer uses it.
 */
final class ReplacedLeases {
  private record ClientLease(String client, String key) {}

  private record ClientIa(String client, DhcpLease.Ia ia) {}

  private final Map<ClientLease, LeaseEvent> lastEvents = new HashMap<>();
  private final Map<ClientIa, LeaseEvent> lastGrants = new HashMap<>();

  /** Reads the events, which must be in order for each client. */
  ReplacedLeases(List<LeaseEvent> events) {
    for (LeaseEvent event : events) {
      lastEvents.put(new ClientLease(event.client(), event.lease().key()), event);
      if (event.type() == LeaseEvent.Type.GRANT) {
        lastGrants.put(new ClientIa(event.client(), event.lease().ia()), event);
      }
    }
  }

  /**
   * Returns whether the client has released this grant, has not received the lease again, and has
   * received a newer lease for the same IA.
   *
   * @param cltt the time of the grant, in epoch seconds
   */
  boolean contains(String client, String key, long cltt) {
    LeaseEvent last = lastEvents.get(new ClientLease(client, key));
    if (last == null || last.type() != LeaseEvent.Type.RELEASE || last.epochSecond() < cltt) {
      return false;
    }
    LeaseEvent successor = lastGrants.get(new ClientIa(client, last.lease().ia()));
    return successor != null
        && !successor.lease().key().equals(key)
        && successor.epochSecond() > cltt;
  }
}
