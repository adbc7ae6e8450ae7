package bindery.kea.ha.server;

import bindery.base.Scheduler;
import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.kea.ha.state.KeaClock;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Polls the configured Kea servers and decides which of them a reconciliation must read to see all
 * leases.
 *
 * <p>Every responding server except a backup is read, even an inactive one, since it may hold
 * leases that the others have not learned yet. A lease held by any server is kept. A lease held by
 * none is removed, except in these cases:
 *
 * <ul>
 *   <li>A server times out, is unreachable or returns an error. It may still be serving: {@code
 *       partner-down} on the other server only shows that the two cannot communicate, and in a
 *       partition both are in that state.
 *   <li>A server refuses connections and has served without updating its partner ({@link
 *       UnsyncedServerTracker}), so its leases may exist nowhere else. Any other stopped server
 *       updated its partner before it answered its clients.
 *   <li>A partner is not configured here, and the two have served without updating each other.
 *   <li>No server is serving, so the responding ones may be about to learn more leases.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class KeaServerPoller {
  // States in which a server serves no clients. In all others it may.
  private static final Set<String> INACTIVE_STATES =
      Set.of(
          "waiting",
          "syncing",
          "ready",
          "in-maintenance",
          "offline",
          "down",
          "backup",
          "unavailable");
  // States in which a server serves clients without updating its partner.
  private static final Set<String> STANDALONE_STATES =
      Set.of("partner-down", "communication-recovery", "terminated");
  private static final String BACKUP = "backup";
  // Kea reports both its clock and its uptime in whole seconds.
  public static final long ROUNDING_SECONDS = 2;

  private final Scheduler scheduler;
  private final List<KeaServer> servers;
  private final UnsyncedServerTracker unsyncedServers;
  private final Map<KeaServer, ServerState> lastStates = new LinkedHashMap<>();
  private boolean hasPolled;
  private final ExecutorService executor;

  public KeaServerPoller(
      List<? extends KeaServer> servers,
      UnsyncedServerTracker unsyncedServers,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.servers = List.copyOf(servers);
    executor = scheduler.newExecutor("kea-pulse", servers.size());
    this.unsyncedServers = unsyncedServers;
  }

  record ActiveServer(KeaServer server, HaStatus status) {}

  /**
   * The result of polling all servers.
   *
   * @param active the first server that serves clients; null if none
   * @param unreachable unreachable servers that may hold leases, with the reason
   * @param inactiveReasons why each of the other servers is not known to be serving
   * @param changes events since the last poll that may have lost updates, which Kea queues in
   *     memory and sends only once
   * @param clocks the clocks of the servers in {@code toRead}
   * @param stopped the servers that refuse connections
   */
  public record PollResult(
      @Nullable ActiveServer active,
      List<KeaServer> toRead,
      Map<KeaServer, String> unreachable,
      List<String> inactiveReasons,
      List<String> changes,
      List<KeaClock.Reading> clocks,
      List<KeaServer> stopped) {
    /** Returns the reasons why reading the servers may not find all leases; empty if it will. */
    public List<String> incompleteReasons() {
      List<String> incompleteReasons = new ArrayList<>(unreachable.values());
      if (active == null) {
        incompleteReasons.add(
            "no Kea server is serving clients: " + String.join("; ", inactiveReasons));
      }
      return incompleteReasons;
    }

    /**
     * Returns whether {@code toRead} has all leases, and no other server has started. May block.
     */
    public boolean isStillComplete() {
      return incompleteReasons().isEmpty()
          && stopped.stream().allMatch(KeaServer::refusesConnections);
    }

    static final PollResult NONE =
        new PollResult(null, List.of(), Map.of(), List.of(), List.of(), List.of(), List.of());
  }

  private record ProbeResult(
      KeaServer server,
      @Nullable HaStatus status,
      long sentMillis,
      long receivedMillis,
      boolean refusesConnections,
      String failure) {}

  /**
   * The last known state of a server; times are by its own clock.
   *
   * @param isAlone whether it served without updating its partner at or since the previous poll.
   *     Kea's count of unsent updates shows a failover that began and ended between two polls.
   */
  private record ServerState(
      long started,
      long reloaded,
      boolean isServing,
      boolean isAlone,
      long unsentUpdates,
      Set<String> names) {
    static ServerState of(HaStatus status, long pollSeconds, @Nullable ServerState previous) {
      long clock = status.clock().getEpochSecond();
      boolean isServing = !INACTIVE_STATES.containsAll(status.states());
      long started = clock - status.uptimeSeconds();
      long reloaded = clock - status.reloadSeconds();
      return new ServerState(
          previous == null ? started : correctForDelay(started, pollSeconds, previous.started),
          previous == null ? reloaded : correctForDelay(reloaded, pollSeconds, previous.reloaded),
          isServing,
          isStandalone(status)
              || (previous != null && status.unsentUpdates() > previous.unsentUpdates),
          status.unsentUpdates(),
          status.names());
    }

    // Kea reports its clock before its uptime, so a slow poll computes a time that is too early.
    // The next poll would take the right time for a restart.
    private static long correctForDelay(long computed, long pollSeconds, long previous) {
      return Math.max(computed, Math.min(previous, computed + pollSeconds));
    }

    ServerState stopped() {
      return new ServerState(started, reloaded, false, false, unsentUpdates, names);
    }

    /** Describes a relevant change as the end of a sentence, or returns an empty string. */
    String describeChange(ServerState current) {
      if (current.started > started + ROUNDING_SECONDS) {
        return " restarted at " + Instant.ofEpochSecond(current.started);
      }
      if (current.reloaded > reloaded + ROUNDING_SECONDS) {
        return " reloaded its configuration at " + Instant.ofEpochSecond(current.reloaded);
      }
      if (current.isServing != isServing) {
        return current.isServing ? " started serving clients" : " stopped serving clients";
      }
      if (isAlone && !current.isAlone) {
        // the partner may have restored leases that it had ended
        return " sends lease updates to its HA partner again";
      }
      return "";
    }
  }

  /** Polls all servers in parallel and blocks until each has responded or timed out. */
  PollResult poll() throws InterruptedException {
    ActiveServer first = null;
    List<KeaServer> toRead = new ArrayList<>();
    Map<KeaServer, String> unreachable = new LinkedHashMap<>();
    List<String> inactiveReasons = new ArrayList<>();
    List<String> changes = new ArrayList<>();
    long nowSeconds = scheduler.millis() / 1_000;
    List<ProbeResult> results = probeAll(servers);
    for (ProbeResult result : results) {
      KeaServer server = result.server();
      HaStatus status = result.status();
      ServerState previous = lastStates.get(server);
      ServerState current = previous;
      if (status != null) {
        long pollSeconds = (result.receivedMillis() - result.sentMillis()) / 1_000;
        current = ServerState.of(status, pollSeconds, previous);
        unsyncedServers.recordStatus(
            server.uri(),
            current.isServing() && mayServeAloneSoon(status),
            status.unsentUpdates(),
            nowSeconds);
        if (!isBackup(status)) {
          toRead.add(server);
        }
        if (!current.isServing()) {
          inactiveReasons.add(server.uri() + " is in HA state " + status.stateText());
        } else if (first == null) {
          first = new ActiveServer(server, status);
        }
      } else {
        inactiveReasons.add(result.failure());
        if (!result.refusesConnections()) {
          unreachable.put(server, result.failure() + " (it may still be serving clients)");
        } else if (unsyncedServers.isUnsynced(server.uri(), nowSeconds)) {
          unreachable.put(
              server,
              result.failure() + " (it has served clients without updating its HA partner)");
        }
        if (result.refusesConnections() && previous != null) {
          current = previous.stopped();
        }
      }
      if (current != null) {
        lastStates.put(server, current);
      }
      if (previous != null && current != null && !previous.describeChange(current).isEmpty()) {
        changes.add(server.uri() + previous.describeChange(current));
      } else if (previous == null && current != null && hasPolled) {
        changes.add(server.uri() + " responded for the first time");
      }
    }
    hasPolled = true;
    for (ProbeResult result : results) {
      Set<String> unconfigured = unconfiguredPartners(result.status());
      if (!unconfigured.isEmpty()
          && unsyncedServers.isUnsynced(result.server().uri(), nowSeconds)) {
        unreachable.put(
            result.server(),
            result.server().uri()
                + " has served clients without updating its HA partner "
                + String.join(", ", unconfigured)
                + ", whose URL must be added to --kea");
      }
    }
    List<KeaServer> stopped =
        results.stream().filter(ProbeResult::refusesConnections).map(ProbeResult::server).toList();
    return new PollResult(
        first, toRead, unreachable, inactiveReasons, changes, clocksOf(results), stopped);
  }

  /** Returns when the first of these servers started, in seconds since 1970 by its own clock. */
  long earliestStart(List<KeaServer> polled) {
    return polled.stream()
        .mapToLong(server -> Objects.requireNonNull(lastStates.get(server)).started())
        .min()
        .orElse(0);
  }

  /** Reads only the clocks of these servers, and leaves other changes to the next poll. Blocks. */
  List<KeaClock.Reading> readClocks(List<KeaServer> targets) throws InterruptedException {
    return clocksOf(probeAll(targets));
  }

  private static List<KeaClock.Reading> clocksOf(List<ProbeResult> results) {
    List<KeaClock.Reading> clocks = new ArrayList<>();
    for (ProbeResult result : results) {
      HaStatus status = result.status();
      if (status != null && !isBackup(status)) {
        clocks.add(
            new KeaClock.Reading(status.clock(), result.sentMillis(), result.receivedMillis()));
      }
    }
    return clocks;
  }

  private static boolean isBackup(HaStatus status) {
    return status.states().stream().allMatch(BACKUP::equals);
  }

  // Empty until every configured server has reported its name.
  private Set<String> unconfiguredPartners(@Nullable HaStatus status) {
    if (status == null || lastStates.size() < servers.size()) {
      return Set.of();
    }
    Set<String> unconfigured = new TreeSet<>(status.partners());
    lastStates.values().forEach(server -> unconfigured.removeAll(server.names()));
    return unconfigured;
  }

  private static boolean isStandalone(HaStatus status) {
    return status.states().stream().anyMatch(STANDALONE_STATES::contains);
  }

  // A server with a silent partner can fail over and crash before the next poll. The silence alone
  // opens no gap: with short timers, Kea also reports it for a heartbeat that is a second late.
  private static boolean mayServeAloneSoon(HaStatus status) {
    return status.isPartnerSilent() || isStandalone(status);
  }

  private List<ProbeResult> probeAll(List<KeaServer> targets) throws InterruptedException {
    List<Callable<ProbeResult>> probes = new ArrayList<>();
    targets.forEach(server -> probes.add(() -> probe(server)));
    List<ProbeResult> results = new ArrayList<>();
    for (Future<ProbeResult> result : executor.invokeAll(probes)) {
      try {
        results.add(result.get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("polling a Kea server failed", e.getCause());
      }
    }
    return results;
  }

  private ProbeResult probe(KeaServer server) throws InterruptedException {
    try {
      long sent = scheduler.millis();
      HaStatus status = server.fetchStatus();
      return new ProbeResult(server, status, sent, scheduler.millis(), false, "");
    } catch (IOException e) {
      return new ProbeResult(
          server, null, 0, 0, server.refusesConnections(), String.valueOf(e.getMessage()));
    }
  }
}
