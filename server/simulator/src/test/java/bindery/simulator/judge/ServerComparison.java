package bindery.simulator.judge;

import bindery.simulator.cluster.Commit;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import bindery.simulator.time.EventLoop;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the answers with the leases that the Kea servers have, in the same versions. After a
 * reconciliation they must be equal, also where no Reply explains a server's lease. Before it, no
 * feeder may undo a lease that is still the servers' newest.
 */
public final class ServerComparison {
  private final List<KeaModel> servers;
  private final List<Lease> rows = new ArrayList<>();
  // The undisputed leases that routers got after the last commit.
  private final Set<Lease> routed = new LinkedHashSet<>();
  // The leases that a correction has ended while their client had a newer one.
  private final Set<Lease> superseded = new HashSet<>();
  // The deleted leases that a server still had at the comparison, and the cluster did not.
  private final Map<KeaModel, List<Lease>> oldCopies = new HashMap<>();
  private Judge lastAnswer = new Judge(List.of());
  private boolean wereEverApart;
  private boolean isReconciled;

  /** Starts watching a server or a pair. */
  public ServerComparison(List<KeaModel> servers) {
    this.servers = servers;
    for (KeaModel kea : servers) {
      kea.onRow(rows::add);
      kea.onRow(row -> routed.removeIf(lease -> !isServed(lease)));
    }
  }

  /** Notes that one server of a pair may serve alone. */
  public void recordSeparation() {
    wereEverApart = true;
  }

  /** Requires a complete reconciliation between now and the next comparison. */
  public void expectReconciliation() {
    isReconciled = false;
  }

  Optional<String> checkReconciled() {
    return isReconciled ? Optional.empty() : Optional.of("No reconciliation has completed");
  }

  /**
   * Returns the faults of a log entry, given the answer just after it. Kea's own updates may undo a
   * lease: if it reorders two of one second, only a lookup can tell.
   */
  List<String> checkCommit(Commit commit, Judge answer) {
    List<String> faults = new ArrayList<>();
    if (commit.hasRefusal()) {
      faults.add("The node has refused items of a feeder");
    }
    for (Lease lease : routed) {
      if (isServed(lease) && !commit.updates(lease.prefix())) {
        answer
            .judgeRoute(toPromise(lease))
            .ifPresent(fault -> faults.add("A feeder has undone a lease: " + fault));
      }
    }
    routed.clear();
    servers.stream()
        .flatMap(kea -> kea.leases().values().stream())
        .filter(lease -> isServed(lease) && shows(answer, lease))
        .forEach(routed::add);
    rows.stream()
        .filter(row -> commit.corrects(row.prefix()) && shows(lastAnswer, row))
        .filter(row -> lacks(answer, row))
        .filter(row -> rows.stream().anyMatch(next -> succeeds(next, row) && shows(answer, next)))
        .forEach(superseded::add);
    isReconciled |= commit.completesReconciliation();
    lastAnswer = answer;
    return faults;
  }

  /** Returns a fault for each of a server's old copies whose prefix has a route again. */
  List<String> findRestored(KeaModel kea) {
    return oldCopies.getOrDefault(kea, List.of()).stream()
        .filter(copy -> !lacks(lastAnswer, copy))
        .map(copy -> "The restart has restored the replaced " + copy)
        .toList();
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
                .allMatch(
                    it ->
                        wasDeleted(it)
                            && superseded.stream().anyMatch(ended -> isSameGrant(ended, it)));
    Optional<Sighting> route = answer.find(Promise.keyOf(prefix));
    for (KeaModel kea : servers) {
      held.stream()
          .filter(it -> route.isEmpty() && kea.holds(it) && wasDeleted(it))
          .forEach(oldCopies.computeIfAbsent(kea, unused -> new ArrayList<>())::add);
    }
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

  private boolean shows(Judge answer, Lease lease) {
    return answer.judgeRoute(toPromise(lease)).isEmpty();
  }

  private static boolean lacks(Judge answer, Lease lease) {
    return answer.find(Promise.keyOf(lease.prefix())).isEmpty();
  }

  private boolean isServed(Lease lease) {
    return isCertain(lease)
        && servers.stream().anyMatch(kea -> kea.isRunning() && kea.holds(lease));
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
    return rows.stream()
        .anyMatch(
            row -> row.state() == Lease.State.ASSIGNED && !isHeld(row) && isSameGrant(row, lease));
  }

  // A tombstone has no port, so it covers all grants of one second to its client.
  private static boolean isSameGrant(Lease one, Lease other) {
    return one.prefix() == other.prefix()
        && one.client() == other.client()
        && one.cltt() == other.cltt();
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
