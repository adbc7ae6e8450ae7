package bindery.deploy.kea.replies;

import bindery.deploy.kea.SubscriberLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records who was given which lease, on which line, from when until when. Its only inputs are Kea's
 * replies and the administrator's commands. Times are milliseconds since 1970.
 */
final class GrantLedger {
  /**
   * The time during which one client held a lease on one line.
   *
   * @param lease in the format of {@code ParsedClientData}
   * @param client the DUID in hexadecimal
   */
  record Grant(
      String lease,
      String client,
      SubscriberLine line,
      boolean isRegistered,
      long from,
      long until) {
    Grant endingAt(long time) {
      return new Grant(lease, client, line, isRegistered, from, time);
    }

    Grant startingAt(long time) {
      return new Grant(lease, client, line, isRegistered, time, until);
    }

    boolean isPrefix() {
      return lease.startsWith("prefix/");
    }
  }

  // By address, because Kea has one lease for each.
  private final Map<String, Grant> latest = new HashMap<>();
  private final List<Grant> earlier = new ArrayList<>();
  // What Kea stores, where its known rules make that differ from its replies.
  private final Map<String, Grant> keas = new HashMap<>();
  private final List<Grant> keasEarlier = new ArrayList<>();
  // The addresses whose stored lease has ended before its time.
  private final Set<String> endedEarly = new HashSet<>();
  private final Set<String> overrides = new HashSet<>();
  private final Map<String, Grant> confirmed = new HashMap<>();

  /** Returns the address of a lease, in hexadecimal. */
  static String address(String lease) {
    return lease.split("/", -1)[1];
  }

  /**
   * Records a grant. Kea made it at some time between the client's first transmission and the
   * reply. So the client is sure of it only from the reply on, and Kea may keep it that much
   * longer.
   *
   * @param grant its times count from the first transmission
   * @param storesLine false if Kea keeps the relay data that the client's lease already has
   */
  void grant(Grant grant, long replied, boolean storesLine) {
    String address = address(grant.lease());
    Grant before = latest.put(address, grant.startingAt(replied));
    Grant stored = keas.get(address);
    Grant withLine =
        !storesLine && stored != null && stored.client().equals(grant.client()) ? stored : grant;
    Grant inKea =
        new Grant(
            grant.lease(),
            grant.client(),
            withLine.line(),
            grant.isRegistered(),
            grant.from(),
            grant.until() + replied - grant.from());
    if (stored != null) {
      keasEarlier.add(stored.endingAt(Math.min(stored.until(), replied)));
    }
    keas.put(address, inKea);
    endedEarly.remove(address);
    if (before != null) {
      earlier.add(before.endingAt(Math.min(before.until(), replied)));
    }
    Grant known = confirmed.get(address);
    if (known != null
        && !(known.lease().equals(grant.lease())
            && known.client().equals(grant.client())
            && known.line().equals(grant.line()))) {
      confirmed.remove(address);
    }
  }

  /** Records the administrator's change. Kea may end it without a word to the client. */
  void override(Grant grant) {
    // The command sends back the relay data that Kea had stored, also for another client.
    SubscriberLine line = keas.getOrDefault(address(grant.lease()), grant).line();
    grant(grant, grant.from(), false);
    keas.put(
        address(grant.lease()),
        new Grant(grant.lease(), grant.client(), line, false, grant.from(), grant.until()));
    overrides.add(grant.lease() + grant.from());
  }

  boolean isOverride(Grant grant) {
    return overrides.contains(grant.lease() + grant.from());
  }

  /** Ends a lease that its client released or declined. */
  void end(String lease, String client, long time) {
    Grant stored = keas.get(address(lease));
    if (stored != null && stored.client().equals(client) && stored.lease().equals(lease)) {
      keas.put(address(lease), stored.endingAt(Math.min(stored.until(), time)));
      endedEarly.add(address(lease));
    }
    withdraw(lease, client, time);
  }

  /** Ends a lease that the administrator deleted. Its next grant stores the client's line. */
  void delete(String lease, String client, long time) {
    end(lease, client, time);
    forgetIfEndedEarly(address(lease));
  }

  /** Notes that Kea has loaded its lease file, in which a release deletes the lease. */
  void recordLeaseFileLoad() {
    List.copyOf(endedEarly).forEach(this::forgetIfEndedEarly);
  }

  private void forgetIfEndedEarly(String address) {
    if (endedEarly.remove(address)) {
      keasEarlier.add(keas.remove(address));
    }
  }

  /** Ends a lease for its client only. Kea keeps a lease to which it gave a lifetime of 0. */
  void withdraw(String lease, String client, long time) {
    latest.computeIfPresent(
        address(lease),
        (unused, grant) ->
            grant.client().equals(client) && grant.lease().equals(lease)
                ? grant.endingAt(Math.min(time, grant.until()))
                : grant);
  }

  /** Returns the last grant of each address, including those that have ended. */
  Collection<Grant> latest() {
    return latest.values();
  }

  Optional<Grant> latest(String lease) {
    return Optional.ofNullable(latest.get(address(lease))).filter(it -> it.lease().equals(lease));
  }

  List<Grant> all() {
    List<Grant> all = new ArrayList<>(earlier);
    all.addAll(latest.values());
    return all;
  }

  /** Returns the grants of an address as Kea stored them. */
  List<Grant> storedByKea(String address) {
    return Stream.concat(keasEarlier.stream(), Stream.ofNullable(keas.get(address)))
        .filter(grant -> address(grant.lease()).equals(address))
        .toList();
  }

  /** Notes that the cluster was seen to have this grant with its line. */
  void confirm(Grant grant) {
    confirmed.put(address(grant.lease()), grant);
  }

  /** Returns true if the cluster knew this line, and the lease has had no other since. */
  boolean isConfirmed(Grant grant) {
    return confirmed.containsKey(address(grant.lease()));
  }
}
