package bindery.simulator.judge;

import bindery.simulator.kea.HaUpdate;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import bindery.simulator.time.EventLoop;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Compares the answers with the leases that the Kea servers have, in the same versions. After a
 * reconciliation they must be equal, also where no Reply explains a server's lease. Before it, no
 * feeder may undo a lease that is still the servers' newest.
 */
public final class ServerComparison {
  private final List<KeaModel> servers;
  private final boolean wereEverApart;
  private final List<Lease> rows = new ArrayList<>();

  // By prefix: the last update that was sent, and the undisputed lease that routers got last time.
  private final Map<Integer, Lease> lastUpdates = new HashMap<>();
  private final Map<Integer, Lease> routed = new HashMap<>();

  /**
   * Starts watching a server or a pair.
   *
   * @param wereEverApart whether one server of a pair serves alone at some time of the day
   */
  public ServerComparison(List<KeaModel> servers, boolean wereEverApart) {
    this.servers = servers;
    this.wereEverApart = wereEverApart;
    for (KeaModel kea : servers) {
      kea.onRow(rows::add);
      kea.onRow(
          row ->
              routed.computeIfPresent(
                  row.prefix(), (unused, old) -> row.cltt() < old.cltt() ? old : null));
      kea.onUpdate(update -> lastUpdates.put(update.lease().prefix(), update.row()));
    }
  }

  /**
   * Returns a lease that routers have lost since the last call, although no server has changed it.
   * Kea's own updates are exempt: if it reorders two of one second, only a lookup can tell.
   */
  Optional<String> findUndone(int prefix, Judge answer) {
    Lease before = routed.remove(prefix);
    for (KeaModel kea : servers) {
      Lease lease = kea.leases().get(prefix);
      if (lease != null && kea.isRunning() && isCertain(lease) && !wasOvertaken(lease)) {
        Optional<Fault> fault = answer.judgeRoute(toPromise(lease));
        if (fault.isEmpty()) {
          routed.put(prefix, lease);
        }
        return fault
            .filter(unused -> lease.equals(before))
            .map(it -> "A feeder has undone a lease: " + it);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the difference for one prefix. A version that no server contradicts is required.
   * Between contradicting ones, Kea's own state does not say which is right.
   */
  Optional<String> compare(int prefix, Judge answer) {
    List<Lease> versions =
        servers.stream().map(kea -> kea.leases().get(prefix)).filter(Objects::nonNull).toList();
    List<Lease> held = versions.stream().filter(ServerComparison::isHeld).toList();
    List<Lease> certain = held.stream().filter(this::isCertain).toList();
    List<Lease> allowed =
        certain.isEmpty() ? held.stream().filter(it -> !hasEnded(it, versions)).toList() : certain;

    // A server can fetch a lease that it has deleted from its partner. That undoes no correction.
    boolean mayBeAbsent =
        (certain.isEmpty() && held.size() < servers.size())
            || held.stream()
                .allMatch(it -> wasDeleted(it) && rows.stream().anyMatch(row -> succeeds(row, it)));
    Optional<Sighting> route = answer.find(Promise.keyOf(prefix));
    return route
            .map(it -> allowed.stream().map(this::toPromise).anyMatch(it::shows))
            .orElse(mayBeAbsent)
        ? Optional.empty()
        : Optional.of(
            "Routers get %s for %s/56, but Kea has %s"
                .formatted(
                    route.map(Sighting::toString).orElse("no route"),
                    Lease.address(prefix),
                    versions));
  }

  private Promise toPromise(Lease lease) {
    int time = (int) (lease.cltt() - EventLoop.START_SECONDS);
    return new Promise(lease, servers.get(0), lease.port(), true, time);
  }

  private boolean wasOvertaken(Lease lease) {
    Lease last = lastUpdates.getOrDefault(lease.prefix(), lease);
    return !last.equals(lease) && last.cltt() >= lease.cltt();
  }

  private boolean isCertain(Lease lease) {
    return isHeld(lease) && servers.stream().noneMatch(kea -> contradicts(kea, lease));
  }

  /** Returns whether a server has another version that is not older, or has replaced the lease. */
  private static boolean contradicts(KeaModel kea, Lease lease) {
    Lease own = kea.leases().get(lease.prefix());
    return own != null
        ? !own.equals(lease) && own.cltt() >= lease.cltt()
        : hasSuccessor(kea, lease);
  }

  private boolean hasEnded(Lease lease, List<Lease> versions) {
    if (versions.size() == servers.size()) {
      return versions.stream()
          .anyMatch(other -> !isHeld(other) && other.client() == lease.client());
    }
    // After the servers were apart, one of them may never have known the lease.
    return !wereEverApart
        && wasDeleted(lease)
        && servers.stream().allMatch(kea -> hasSuccessor(kea, lease));
  }

  private boolean wasDeleted(Lease lease) {
    return rows.contains(new HaUpdate(lease, /* isDeletion= */ true).row());
  }

  private static boolean hasSuccessor(KeaModel kea, Lease lease) {
    return kea.leases().values().stream().anyMatch(other -> succeeds(other, lease));
  }

  private static boolean succeeds(Lease other, Lease lease) {
    return isHeld(other)
        && other.prefix() != lease.prefix()
        && other.client() == lease.client()
        && other.cltt() > lease.cltt();
  }

  private static boolean isHeld(Lease lease) {
    return lease.state() == Lease.State.ASSIGNED && lease.valid() > 0;
  }
}
