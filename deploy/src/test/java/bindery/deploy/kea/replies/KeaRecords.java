package bindery.deploy.kea.replies;

import bindery.deploy.kea.SubscriberLine;
import bindery.deploy.kea.replies.LineGrant.Origin;
import bindery.simulator.world.Ledger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Enters Kea's replies and the administrator's commands in one ledger. A second one has what Kea
 * stores, because its known rules can make that differ from its replies.
 */
final class KeaRecords {
  final Ledger<LineGrant> replies = new Ledger<>();
  final Ledger<LineGrant> stored = new Ledger<>();

  // By address, the lease whose relay data Kea still has, and those that have ended early.
  private final Map<String, LineGrant> inKea = new HashMap<>();
  private final Set<String> endedEarly = new HashSet<>();

  /**
   * Records a grant, which replaces any other of its address. Kea made it at some time between the
   * client's first transmission and the reply. So the client is sure of it only from the reply on,
   * and Kea may keep it that much longer.
   *
   * @param grant it begins with the reply, and its lifetime counts from the first transmission
   * @param storesLine false if Kea keeps the relay data that the client's lease already has
   */
  void grant(LineGrant grant, long sent, boolean storesLine) {
    LineGrant before = latestAt(grant.lease()).orElse(null);
    replies.add(grant, before);
    grant.isConfirmed =
        before != null
            && before.isConfirmed
            && before.lease().equals(grant.lease())
            && before.client().equals(grant.client())
            && before.line.equals(grant.line);

    String address = Ledger.addressOf(grant.lease());
    LineGrant old = inKea.getOrDefault(address, grant);
    stored.end(old.lease(), old.client(), grant.from());
    // A command sends back the relay data that Kea had stored, also for another client.
    boolean keepsLine = grant.origin == Origin.SERVER || old.client().equals(grant.client());
    SubscriberLine line = !storesLine && keepsLine ? old.line : grant.line;
    long expiry = grant.expiry() + grant.from() - sent;
    LineGrant kept =
        new LineGrant(grant.lease(), grant.client(), line, Origin.SERVER, sent, expiry);
    stored.add(kept, null);
    inKea.put(address, kept);
    endedEarly.remove(address);
  }

  /** Ends a lease that its client released or declined. */
  void end(String lease, String client, long time) {
    LineGrant old = inKea.get(Ledger.addressOf(lease));
    if (old != null && old.client().equals(client) && old.lease().equals(lease)) {
      endedEarly.add(Ledger.addressOf(lease));
    }
    stored.end(lease, client, time);
    replies.end(lease, client, time);
  }

  /** Ends a lease that the administrator deleted. Its next grant stores the client's line. */
  void delete(String lease, String client, long time) {
    end(lease, client, time);
    if (endedEarly.remove(Ledger.addressOf(lease))) {
      inKea.remove(Ledger.addressOf(lease));
    }
  }

  /** Notes that Kea has loaded its lease file, in which a release deletes the lease. */
  void recordLeaseFileLoad() {
    inKea.keySet().removeAll(endedEarly);
    endedEarly.clear();
  }

  /** Returns the last grant of a lease, unless a lease of another length has replaced it. */
  Optional<LineGrant> latest(String lease) {
    return latestAt(lease).filter(it -> it.lease().equals(lease));
  }

  private Optional<LineGrant> latestAt(String lease) {
    List<LineGrant> grants = replies.at(lease);
    return grants.isEmpty() ? Optional.empty() : Optional.of(grants.get(grants.size() - 1));
  }
}
