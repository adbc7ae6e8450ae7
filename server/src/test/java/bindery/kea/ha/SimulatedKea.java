package bindery.kea.ha;

import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.kea.ha.server.KeaServer;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Holds the state of one simulated Kea server, and answers the feeders' commands from it. */
final class SimulatedKea {
  final NavigableMap<Integer, SimulatedLease> leases = new TreeMap<>();
  boolean isRunning = true;
  boolean isAlone;
  boolean supportsLookup = true;
  long clockAheadSeconds;
  long unsentUpdates;
  int lookups;

  private final String name;
  private final VirtualScheduler time;
  private final Random random;
  private final Map<Integer, Long> changedMillis = new HashMap<>();
  private long startedMillis;

  SimulatedKea(String name, VirtualScheduler time, Random random) {
    this.name = name;
    this.time = time;
    this.random = random;
    startedMillis = time.millis() - 60_000;
  }

  long now() {
    return time.instant().getEpochSecond() + clockAheadSeconds;
  }

  void start() {
    isRunning = true;
    startedMillis = time.millis();
    unsentUpdates = 0;
  }

  void put(SimulatedLease... changed) {
    for (SimulatedLease lease : changed) {
      leases.put(lease.number(), lease);
      changedMillis.put(lease.number(), time.millis());
    }
  }

  /** Returns whether the server has run with exactly this lease from that time until now. */
  boolean hasHeldSince(SimulatedLease lease, long millis) {
    return isRunning
        && lease.equals(leases.get(lease.number()))
        && Math.max(startedMillis, changedMillis.getOrDefault(lease.number(), 0L)) <= millis;
  }

  /** Fetches the partner's newer leases. Like Kea, it deletes none, and sends none of its own. */
  void syncFrom(SimulatedKea partner) {
    for (SimulatedLease lease : partner.leases.values()) {
      SimulatedLease own = leases.get(lease.number());
      if (own == null || own.cltt() < lease.cltt()) {
        put(lease);
      }
    }
  }

  /** Returns the server as one feeder sees it. */
  KeaServer connect(BooleanSupplier isReachable) {
    return new Connection(isReachable);
  }

  private final class Connection implements KeaServer {
    private final BooleanSupplier isReachable;
    private final URI uri = URI.create("http://" + name + ".invalid/");

    Connection(BooleanSupplier isReachable) {
      this.isReachable = isReachable;
    }

    @Override
    public URI uri() {
      return uri;
    }

    private void check() throws IOException {
      if (!isRunning || !isReachable.getAsBoolean()) {
        throw new IOException(name + " does not respond");
      }
    }

    // A response can be outdated when it arrives.
    private <T> T respond(T response) throws IOException {
      check();
      time.sleep(Duration.ofMillis(random.nextInt(random.nextInt(20) == 0 ? 2_000 : 50)));
      return response;
    }

    @Override
    public HaStatus fetchStatus() throws IOException {
      check();
      long uptime = (time.millis() - startedMillis) / 1_000;
      return new HaStatus(
          List.of(isAlone ? "partner-down" : "load-balancing"),
          Set.of(name),
          Set.of(),
          false,
          Instant.ofEpochSecond(now()),
          uptime,
          uptime,
          unsentUpdates);
    }

    @Override
    public boolean refusesConnections() {
      return !isRunning && isReachable.getAsBoolean();
    }

    @Override
    public List<JsonNode> fetchPage(String from, int limit) throws IOException {
      int after = from.equals(FIRST_PAGE) ? 0 : SimulatedLease.numberOf(Ipv6Address.parse(from));
      return respond(
          leases.tailMap(after, false).values().stream()
              .limit(limit)
              .map(SimulatedLease::toJson)
              .toList());
    }

    @Override
    public Optional<JsonNode> fetchLease(LeaseKey key) throws IOException {
      lookups++;
      if (!supportsLookup) {
        throw new LookupUnsupportedException(name + " sorts its pages as text");
      }
      int number = SimulatedLease.numberOf(key.prefix().address());
      return respond(Optional.ofNullable(leases.get(number)).map(SimulatedLease::toJson));
    }
  }
}
