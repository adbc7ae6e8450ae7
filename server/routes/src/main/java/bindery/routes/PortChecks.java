package bindery.routes;

import bindery.model.Ipv6Prefix;
import bindery.routes.InterfaceChooser.Choice;
import bindery.routes.InterfaceChooser.Unverified;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Neighbor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.IntSupplier;

/**
 * Holds the {@link PortCheck} of each prefix that needs one, and schedules their probes in batches,
 * with exponential backoff. Prefixes without a working route go first. Not thread-safe.
 */
final class PortChecks {
  private static final int BACKOFF_SECONDS_MIN = 2;
  // A prefix without a route is probed again at least this often.
  private static final int URGENT_BACKOFF_SECONDS_MAX = 15;
  private static final int BACKOFF_SECONDS_MAX = 3_600;

  // Each answer gives a slightly different time for the same exchange.
  private static final int SAME_EXCHANGE_SECONDS = 3;

  // After a reboot, all probes are due at once. Those of addresses must not delay the prefixes.
  private static final Comparator<Entry> BY_DUE_TIME =
      Comparator.<Entry>comparingInt(entry -> entry.due)
          .thenComparing(entry -> entry.prefix.length() == 128)
          .thenComparing(entry -> entry.prefix);

  private final RoutePlan plan;
  private final IntSupplier seconds;
  private final Map<Ipv6Prefix, Entry> entries = new HashMap<>();
  private final NavigableSet<Entry> urgent = new TreeSet<>(BY_DUE_TIME);
  private final NavigableSet<Entry> background = new TreeSet<>(BY_DUE_TIME);
  private final Map<Entry, List<Neighbor>> inFlight = new HashMap<>();
  private boolean isStarted;
  private boolean hasDeferred;

  private static final class Entry {
    final Ipv6Prefix prefix;
    final PortCheck check;
    long lastExchange;
    int due;
    int backoff; // 0 until the check has a result

    Entry(Ipv6Prefix prefix, PortCheck check, long lastExchange) {
      this.prefix = prefix;
      this.check = check;
      this.lastExchange = lastExchange;
    }
  }

  PortChecks(RoutePlan plan, IntSupplier seconds) {
    this.plan = plan;
    this.seconds = seconds;
  }

  /**
   * Starts the checks, which wait so that they do not slow the first routes after a reboot.
   *
   * @return whether {@link #choose} must be called again for all prefixes
   */
  boolean start() {
    boolean hadDeferred = hasDeferred;
    isStarted = true;
    hasDeferred = false;
    return hadDeferred;
  }

  /** Returns the current choice for a prefix, and starts a check if the evidence is new. */
  Choice choose(Ipv6Prefix prefix, Unverified evidence, long lastExchange) {
    if (!isStarted && evidence.isRoutedAtOnce()) {
      hasDeferred = true;
      return new InterfaceChooser.Chosen(evidence.identified().name());
    }
    Entry entry = entries.get(prefix);
    if (entry == null || !entry.check.evidence().equals(evidence)) {
      remove(prefix);
      HostInterface linkPort = evidence.linkPort();
      boolean isRouted =
          linkPort != null && plan.hasRoute(prefix, evidence.nextHop(), linkPort.name());
      entry = new Entry(prefix, new PortCheck(evidence, isRouted), lastExchange);
      entries.put(prefix, entry);
      schedule(entry, 0);
    } else if (lastExchange > entry.lastExchange + SAME_EXCHANGE_SECONDS
        && (queueOf(entry).remove(entry)
            || (entry.check.overrulesInterfaceId() && !inFlight.containsKey(entry)))) {
      // The client is online again. While it was not, another device may have answered for it.
      entry.lastExchange = lastExchange;
      entry.backoff = 0;
      entry.due = 0;
      queueOf(entry).add(entry);
    }
    return entry.check.choice();
  }

  /** Returns why the chosen port of a prefix may be wrong; usually empty. */
  Optional<String> doubt(Ipv6Prefix prefix) {
    return Optional.ofNullable(entries.get(prefix)).flatMap(entry -> entry.check.doubt());
  }

  void remove(Ipv6Prefix prefix) {
    Entry entry = entries.isEmpty() ? null : entries.remove(prefix);
    if (entry != null) {
      queueOf(entry).remove(entry);
      inFlight.remove(entry);
    }
  }

  private NavigableSet<Entry> queueOf(Entry entry) {
    return entry.check.isUrgent() ? urgent : background;
  }

  private void schedule(Entry entry, int due) {
    if (!entry.check.isConfirmed()) {
      entry.due = due;
      queueOf(entry).add(entry);
    }
  }

  boolean hasDueProbes() {
    return isStarted && (isDue(urgent) || isDue(background));
  }

  private boolean isDue(NavigableSet<Entry> queue) {
    return !queue.isEmpty() && queue.first().due <= seconds.getAsInt();
  }

  /** Returns at most {@code count} probes that are due. Pass their results to {@link #record}. */
  Set<Neighbor> takeProbes(InterfaceSnapshot host, int count) {
    Set<Neighbor> batch = new HashSet<>();
    for (NavigableSet<Entry> queue : List.of(urgent, background)) {
      while (batch.size() + 2 <= count && isDue(queue)) {
        Entry entry = queue.first();
        queue.remove(entry);
        List<Neighbor> probes = entry.check.nextProbes(host, count - batch.size() - 1);
        inFlight.put(entry, probes);
        batch.addAll(probes);
      }
    }
    return batch;
  }

  /**
   * Records which probes were answered, and returns the prefixes whose choice or doubt has changed.
   *
   * @param isOtherClient whether a lease of another client than the prefix's holder explains the
   *     answer of a neighbor. Many clients use an address such as fe80::1, so that answer proves
   *     nothing.
   */
  List<Ipv6Prefix> record(Set<Neighbor> answered, BiPredicate<Ipv6Prefix, Neighbor> isOtherClient) {
    int now = seconds.getAsInt();
    List<Ipv6Prefix> changed = new ArrayList<>();
    inFlight.forEach(
        (entry, probes) -> {
          PortCheck check = entry.check;
          Choice before = check.choice();
          Optional<String> doubtBefore = check.doubt();
          check.record(
              probes.stream()
                  .filter(answered::contains)
                  .filter(
                      probe ->
                          !isAmbiguous(entry, probe) || !isOtherClient.test(entry.prefix, probe))
                  .map(Neighbor::port)
                  .toList());
          if (!check.choice().equals(before) || !check.doubt().equals(doubtBefore)) {
            changed.add(entry.prefix);
          }
          if (check.isSearching()) {
            schedule(entry, now);
          } else {
            int max = check.isUrgent() ? URGENT_BACKOFF_SECONDS_MAX : BACKOFF_SECONDS_MAX;
            entry.backoff = Math.min(max, Math.max(BACKOFF_SECONDS_MIN, 2 * entry.backoff));
            schedule(entry, now + entry.backoff);
          }
        });
    inFlight.clear();
    return changed;
  }

  // An answer on the identified port is beyond doubt only if the link-address names no other port.
  private static boolean isAmbiguous(Entry entry, Neighbor probe) {
    Unverified evidence = entry.check.evidence();
    return evidence.linkPort() != null || !probe.port().equals(evidence.identified());
  }

  /** Returns the answers to the last probes that another client's lease could explain. */
  Set<Neighbor> ambiguousAnswers(Set<Neighbor> answered) {
    Set<Neighbor> found = new HashSet<>();
    inFlight.forEach(
        (entry, probes) ->
            probes.stream()
                .filter(probe -> answered.contains(probe) && isAmbiguous(entry, probe))
                .forEach(found::add));
    return found;
  }

  /** Returns whether every check has a result. */
  boolean isSettled() {
    return !hasDeferred
        && entries.values().stream()
            .allMatch(entry -> entry.backoff > 0 || entry.check.isConfirmed());
  }

  /** Returns how many prefixes have no route only because they wait for their first probe. */
  long pendingCount() {
    return entries.values().stream()
        .filter(entry -> entry.backoff == 0 && entry.check.choice().equals(PortCheck.PENDING))
        .count();
  }
}
