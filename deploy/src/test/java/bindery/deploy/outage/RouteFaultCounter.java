package bindery.deploy.outage;

import static java.util.stream.Collectors.joining;

import bindery.simulator.world.Fault;
import bindery.simulator.world.Fault.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Counts the faults of a day, so that the day can continue and two versions can be compared. A
 * prefix counts once for each kind of fault, however many checks find it. Not thread-safe.
 */
final class RouteFaultCounter {
  private static final int EXAMPLES_MAX = 3;

  private final Predicate<Fault> isAccepted;
  private final Set<Key> faults = new HashSet<>();
  private final Set<Key> accepted = new HashSet<>();

  private record Key(Kind kind, String subject) {
    Key(Fault fault) {
      this(fault.kind(), fault.subject());
    }
  }

  /** Creates a counter. A fault for which the predicate is true now does not fail the day. */
  RouteFaultCounter(Predicate<Fault> isAccepted) {
    this.isAccepted = isAccepted;
  }

  /** Returns true if a fault is neither accepted nor counted already. */
  boolean isNew(Fault fault) {
    return !isAccepted.test(fault) && !faults.contains(new Key(fault));
  }

  /** Counts the result of a check, and prints examples of its new faults. */
  void add(String check, List<Fault> found) {
    found.stream().filter(isAccepted).map(Key::new).forEach(accepted::add);
    for (Kind kind : Kind.values()) {
      List<Fault> added =
          found.stream().filter(fault -> fault.kind() == kind && isNew(fault)).toList();
      int before = faults.size();
      if (faults.addAll(added.stream().map(Key::new).toList())) {
        System.out.printf(
            "    %s: %d %s, such as %s%n",
            check,
            faults.size() - before,
            kind,
            added.stream().limit(EXAMPLES_MAX).map(Fault::detail).toList());
      }
    }
  }

  boolean hasFaults() {
    return !faults.isEmpty();
  }

  @Override
  public String toString() {
    return format(faults, Kind.values())
        + "; accepted: "
        + format(accepted, Kind.MISSING, Kind.WRONG, Kind.SURPLUS);
  }

  private static String format(Set<Key> keys, Kind... kinds) {
    return Stream.of(kinds)
        .map(kind -> keys.stream().filter(key -> key.kind() == kind).count() + " " + kind)
        .collect(joining(", "));
  }
}
