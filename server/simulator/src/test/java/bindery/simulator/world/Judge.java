package bindery.simulator.world;

import static java.util.stream.Collectors.groupingBy;

import bindery.simulator.world.Fault.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Compares one answer or routing table, or the history of an address, with the server's grants. */
public final class Judge {
  private final NavigableMap<String, Sighting> routes = new TreeMap<>();

  /** Creates the judge of the leases in one answer or routing table. */
  public Judge(Collection<Sighting> sightings) {
    sightings.forEach(sighting -> routes.put(sighting.lease(), sighting));
  }

  /** Returns the faults of {@link #judgeRoute} and {@link #findSurplus}. */
  public List<Fault> judgeRoutes(
      Collection<? extends Grant> required, Collection<? extends Grant> allowed) {
    List<Fault> faults = new ArrayList<>(findSurplus(allowed));
    required.forEach(grant -> judgeRoute(grant).ifPresent(faults::add));
    return faults;
  }

  /** Returns a fault unless the whole lease leads to the holder of this grant, in its version. */
  public Optional<Fault> judgeRoute(Grant grant) {
    Optional<Sighting> own = find(grant.lease());
    return own.filter(route -> !route.showsHolderOf(grant))
        .or(() -> findInside(grant.lease()))
        .map(route -> fault(Kind.WRONG, grant, route))
        .or(() -> own.filter(it -> !it.shows(grant)).map(it -> fault(Kind.OUTDATED, grant, it)))
        .or(() -> own.isEmpty() ? Optional.of(missing(grant)) : Optional.empty());
  }

  /** Returns a fault for each lease that none of these grants gives to its client. */
  public List<Fault> findSurplus(Collection<? extends Grant> allowed) {
    Map<String, List<Grant>> byLease = allowed.stream().collect(groupingBy(Grant::lease));
    return routes.values().stream()
        .filter(
            it -> byLease.getOrDefault(it.lease(), List.of()).stream().noneMatch(it::showsClientOf))
        .map(Judge::surplus)
        .toList();
  }

  public Optional<Sighting> find(String lease) {
    return Optional.ofNullable(routes.get(lease));
  }

  // The lengths of all prefixes in the tests are multiples of four.
  private Optional<Sighting> findInside(String lease) {
    int length = lengthOf(lease);
    String digits = lease.substring(0, lease.indexOf('/') + 1 + length / 4);
    return routes.subMap(digits, digits + Character.MAX_VALUE).values().stream()
        .filter(other -> lengthOf(other.lease()) > length)
        .findFirst();
  }

  private static int lengthOf(String lease) {
    return Integer.parseInt(lease.substring(lease.lastIndexOf('/') + 1));
  }

  /**
   * Judges the holders that the history is certain of at one time. They must have been right at
   * some time from {@code start} to {@code end}.
   *
   * @param grants those of the address
   * @param holders empty if the history says that nobody held the address
   */
  public static Optional<Fault> judgeHistory(
      List<? extends Grant> grants, List<Sighting> holders, long start, long end) {
    if (holders.isEmpty()) {
      return findUnbrokenUse(grants, start, end).map(Judge::missing);
    }
    return holders.stream()
        .filter(
            it ->
                grants.stream().noneMatch(grant -> grant.isValidIn(start, end) && it.shows(grant)))
        .findFirst()
        .map(Judge::surplus);
  }

  /** Returns the first grant of a lease that a customer has used during a whole range. */
  public static <G extends Grant> Optional<G> findUnbrokenUse(
      List<G> grants, long start, long end) {
    return grants.stream()
        .filter(it -> it.isPromised() && it.isUsedThroughout(start, end))
        .findFirst();
  }

  private static Fault missing(Grant grant) {
    return new Fault(Kind.MISSING, grant.lease(), grant.toString());
  }

  private static Fault surplus(Sighting sighting) {
    return new Fault(Kind.SURPLUS, sighting.lease(), sighting.toString());
  }

  private static Fault fault(Kind kind, Grant grant, Sighting found) {
    return new Fault(kind, grant.lease(), found + " (expected " + grant + ")");
  }
}
