package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.options.TrackingLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plays clients, an administrator and faults from a seed, and then compares the cluster with the
 * servers. The seed also selects every capacity, and which kinds of fault occur.
 *
 * <p>The servers behave as Kea does in {@code deploy/kea}: each update is sent once and can
 * overtake others, a release keeps the CLT, an administrator's commands and a reservation's
 * deletion are sent to nobody, and only one server synchronizes after a partition.
 */
final class RandomHaScenario {
  // The size of the pool. As many prefixes above it are for reservations.
  private static final int PREFIXES = 10;
  private static final int CLIENTS = 8;
  private static final int EVENTS = 50;

  private enum Fault {
    LOST_UPDATES,
    LOST_RESULTS,
    BACKDATED_LEASE,
    DELETED_LEASE,
    RESERVATION,
    PARTITION,
    SERVER_CRASH,
    FEEDER_CRASH,
    WRONG_CLOCK,
    RECONCILIATION
  }

  private final Random random;
  private final HaSimulation simulation;
  private final List<SimulatedKea> servers;
  private final List<Fault> faults = new ArrayList<>();
  private final boolean keepsReleasedLeases;
  private final Map<SimulatedLease, SimulatedLease> successors = new HashMap<>();
  private final Set<SimulatedLease> deleted = new HashSet<>();
  private boolean losesUpdates;
  private int lastNumber = 1;

  private RandomHaScenario(SimulatedCluster cluster, Path directory, long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    TrackingLimits limits = new TrackingLimits(capacity(), capacity());
    simulation =
        new HaSimulation(cluster, directory, random, limits, random.nextInt(5) == 0 ? 1 : 2);
    servers = simulation.servers;
    keepsReleasedLeases = random.nextBoolean();
    Stream.of(Fault.values()).filter(unused -> random.nextInt(5) < 2).forEach(faults::add);
    simulation.log(limits + " " + faults);
  }

  /** Runs consecutive seeds on one store. A failure names its seed, and lists the events. */
  static void run(Path directory, long firstSeed, int count) {
    try (SimulatedCluster cluster = new SimulatedCluster(directory.resolve("store"))) {
      for (long seed = firstSeed; seed < firstSeed + count; seed++) {
        RandomHaScenario scenario =
            new RandomHaScenario(cluster, directory.resolve("seed" + seed), seed);
        try {
          scenario.play();
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(
              "seed " + seed + ": " + e + "\n" + scenario.simulation.trace(), e);
        }
      }
    }
  }

  private int capacity() {
    return random.nextInt(4) == 0 ? 1_000 : 1 + random.nextInt(4);
  }

  private void play() {
    for (int host = 0; host < servers.size(); host++) {
      simulation.startFeeder(host, false);
    }
    long millis = 0;
    for (int event = 0; event < EVENTS; event++) {
      millis += random.nextInt(random.nextBoolean() ? 200 : 6_000);
      schedule(millis, this::playEvent);
    }
    schedule(millis + 1, this::repair);
    simulation.pass((int) (millis / 1_000) + 60);
    int host = random.nextInt(servers.size());
    simulation.reconcile(host);
    for (int number = 1; number <= 2 * PREFIXES; number++) {
      compare(number);
    }
    // A feeder that was paused sees the end of a partition late, and then reconciles once more.
    for (int waited = 0; simulation.feeder(host).hasGap(); waited++) {
      assertThat(waited).as("seconds until the gap is closed").isLessThan(600);
      simulation.pass(1);
    }
    if (servers.size() > 1) {
      restartWithOldCopies(host);
    }
  }

  /** Checks that a server's restart restores no replaced lease of which it has an old copy. */
  private void restartWithOldCopies(int host) {
    List<Integer> ended =
        servers.get(host).leases.values().stream()
            .filter(successors::containsKey)
            .map(SimulatedLease::number)
            .filter(number -> simulation.cluster.lease(number) == null)
            .toList();
    if (!ended.isEmpty()) {
      simulation.restartServer(host);
      simulation.reconcile(host);
      assertThat(simulation.leases())
          .as("leases after the restart")
          .noneMatch(lease -> ended.contains(lease.number()));
    }
  }

  private void schedule(long delayMillis, Runnable change) {
    simulation.time.schedule(
        delayMillis,
        () -> {
          simulation.recordDisputes();
          change.run();
        });
  }

  private void playEvent() {
    int host = random.nextInt(servers.size());
    lastNumber = random.nextInt(3) == 0 ? lastNumber : 1 + random.nextInt(PREFIXES);
    if (!faults.isEmpty() && random.nextInt(4) == 0) {
      inject(faults.get(random.nextInt(faults.size())), host, lastNumber);
    } else if (servers.get(host).isRunning) {
      serveClient(host, lastNumber);
    }
  }

  private SimulatedLease grant(SimulatedKea kea, int number, int client) {
    return new SimulatedLease(
        number, client, kea.now(), random.nextInt(6) == 0 ? 2 : 1, SimulatedLease.State.HELD);
  }

  private void serveClient(int host, int number) {
    SimulatedKea kea = servers.get(host);
    SimulatedLease held = kea.leases.get(number);
    if (held == null || !held.isHeld()) {
      publish(host, grant(kea, number, random.nextInt(CLIENTS)), false);
    } else if (random.nextInt(3) > 0) {
      publish(host, grant(kea, number, held.client()), false);
    } else if (keepsReleasedLeases) {
      publish(host, held.withState(SimulatedLease.State.RELEASED), false);
    } else {
      publish(host, held, true);
    }
  }

  private void publish(int host, SimulatedLease lease, boolean isDeletion) {
    SimulatedKea kea = servers.get(host);
    change(kea, lease, isDeletion);
    if (kea.isAlone) {
      kea.unsentUpdates++;
    } else if (servers.size() > 1) {
      schedule(updateDelayMillis(9_000), () -> change(servers.get(1 - host), lease, isDeletion));
    }
    if (!losesUpdates) {
      schedule(updateDelayMillis(25_000), () -> simulation.feeder(host).receive(isDeletion, lease));
    }
  }

  private int updateDelayMillis(int longest) {
    return random.nextInt(random.nextInt(10) == 0 ? longest : 300);
  }

  private void change(SimulatedKea kea, SimulatedLease lease, boolean isDeletion) {
    if (!kea.isRunning) {
      return;
    }
    simulation.log("kea" + servers.indexOf(kea) + (isDeletion ? " deletes " : " stores ") + lease);
    if (isDeletion) {
      Optional.ofNullable(kea.leases.remove(lease.number())).ifPresent(deleted::add);
    } else {
      kea.put(lease);
    }
  }

  private void inject(Fault fault, int host, int number) {
    simulation.log(fault + " on host " + host);
    SimulatedKea kea = servers.get(host);
    SimulatedLease backdated =
        new SimulatedLease(
            number,
            random.nextInt(CLIENTS),
            kea.now() - random.nextInt(3_600),
            1,
            SimulatedLease.State.HELD);
    switch (fault) {
      case LOST_UPDATES -> losesUpdates = !losesUpdates;
      case LOST_RESULTS -> simulation.losesResults = !simulation.losesResults;
      case BACKDATED_LEASE -> servers.forEach(each -> change(each, backdated, false));
      case DELETED_LEASE -> servers.forEach(each -> change(each, backdated, true));
      case RESERVATION -> replace(host, number, PREFIXES + number);
      case PARTITION -> {
        simulation.isPartitioned = !simulation.isPartitioned;
        updateHaStates(host);
      }
      case SERVER_CRASH -> {
        if (kea.isRunning) {
          kea.isRunning = false;
        } else {
          kea.start();
        }
        updateHaStates(host);
      }
      case FEEDER_CRASH -> {
        simulation.feeder(host).kill();
        schedule(random.nextInt(10_000), () -> simulation.startFeeder(host, random.nextBoolean()));
      }
      case WRONG_CLOCK ->
          kea.clockAheadSeconds = kea.clockAheadSeconds == 0 ? random.nextInt(1_800) - 900 : 0;
      case RECONCILIATION -> simulation.feeder(host).engine().loop().requestReconciliation();
    }
  }

  private void replace(int host, int number, int reserved) {
    SimulatedKea kea = servers.get(host);
    SimulatedLease old = kea.leases.get(number);
    if (kea.isRunning && old != null && old.isHeld() && !kea.leases.containsKey(reserved)) {
      SimulatedLease successor = grant(kea, reserved, old.client());
      change(kea, old, true);
      publish(host, successor, false);
      successors.put(old, successor);
    }
  }

  private void updateHaStates(int syncingHost) {
    boolean areApart =
        servers.size() > 1
            && (simulation.isPartitioned || servers.stream().anyMatch(kea -> !kea.isRunning));
    if (!areApart && servers.get(syncingHost).isAlone) {
      servers.get(syncingHost).syncFrom(servers.get(1 - syncingHost));
    }
    servers.forEach(kea -> kea.isAlone = areApart);
  }

  private void repair() {
    simulation.log("all faults end");
    simulation.isPartitioned = false;
    for (SimulatedKea kea : servers) {
      kea.clockAheadSeconds = 0;
      if (!kea.isRunning) {
        kea.start();
      }
    }
    updateHaStates(random.nextInt(servers.size()));
  }

  // A held version that no server contradicts is required. Between contradicting ones, Kea's own
  // state does not say which is right.
  private void compare(int number) {
    List<SimulatedLease> versions =
        servers.stream().map(kea -> kea.leases.get(number)).filter(Objects::nonNull).toList();
    List<SimulatedLease> held = versions.stream().filter(SimulatedLease::isHeld).toList();
    List<@Nullable SimulatedLease> allowed = new ArrayList<>();
    held.stream()
        .filter(lease -> servers.stream().noneMatch(kea -> HaSimulation.contradicts(kea, lease)))
        .forEach(allowed::add);
    if (allowed.isEmpty()) {
      held.stream().filter(lease -> !hasEnded(lease, versions)).forEach(allowed::add);
      if (held.size() < servers.size()) {
        allowed.add(null);
      }
    }
    // A server can fetch a lease that it has deleted from its partner. That undoes no correction.
    if (deleted.containsAll(held) && simulation.superseded.containsAll(held)) {
      allowed.add(null);
    }
    assertThat(simulation.cluster.lease(number))
        .as("lease %s, of which the servers have %s", number, versions)
        .isIn(allowed);
  }

  private boolean hasEnded(SimulatedLease lease, List<SimulatedLease> versions) {
    if (versions.size() == servers.size()) {
      return versions.stream()
          .anyMatch(other -> !other.isHeld() && other.client() == lease.client());
    }
    // After the servers were apart, one of them may never have known the lease.
    SimulatedLease successor = successors.get(lease);
    return successor != null
        && successor.cltt() > lease.cltt()
        && !faults.contains(Fault.PARTITION)
        && !faults.contains(Fault.SERVER_CRASH)
        && servers.stream().allMatch(kea -> kea.leases.containsValue(successor));
  }
}
